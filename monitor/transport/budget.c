/* budget.c: a share of the server's time for what costs much. */
#include "budget.h"

bool budget_allows(const struct budget *budget, struct budget_terms terms, int64_t now_ns)
{
	return budget->paid_off_ns - now_ns < terms.burst_ns * terms.divisor;
}

void budget_charge(struct budget *budget, struct budget_terms terms, int64_t now_ns,
                   int64_t cost_ns)
{
	if (budget->paid_off_ns < now_ns)
		budget->paid_off_ns = now_ns;
	budget->paid_off_ns += cost_ns * terms.divisor;
}
