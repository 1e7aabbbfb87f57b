/*
 * budget.h: a share of the server's time for what costs much: long messages, and STATUS. Pure.
 */
#ifndef DMONITOR_BUDGET_H
#define DMONITOR_BUDGET_H

#include <stdbool.h>
#include <stdint.h>

/* A leaky bucket: when all that was charged would be paid off at the share. */
struct budget {
	int64_t paid_off_ns;
};

struct budget_terms {
	int64_t divisor;  /* the share is one part of so many */
	int64_t burst_ns; /* of time, at once */
};

bool budget_allows(const struct budget *budget, struct budget_terms terms, int64_t now_ns);
void budget_charge(struct budget *budget, struct budget_terms terms, int64_t now_ns,
                   int64_t cost_ns);

#endif
