/*
 * sleeping_barber.c: barbers sleep until customers come; a customer who finds no chair free to wait
 * on goes away uncut. (Dijkstra 1965)
 *
 * The invariant:
 *   - no more customers wait than there are chairs (that of a dead barber is one more);
 *   - no barber sleeps while a customer waits;
 *   - each barber who cuts has one customer, who has that barber;
 *   - customers are cut in the order in which they came;
 *   - every visit ended in a cut, for want of a chair, or for want of a barber, or goes on.
 *
 * A customer who is killed leaves its chair. If a barber is killed its customer is the next one
 * again; if the last barber is, the shop closes: all go home, and the exit status is 1. Who is
 * killed inside leaves the shop as it found it: that the monitor was abandoned says only that
 * somebody is missing.
 */
#include <inttypes.h>
#include <stdio.h>

#include "participant.h"

enum { BARBER, CUSTOMER }; /* roles */
enum { NOBODY = CLASSIC_ROLE_MAX };

static uint64_t barbers = 2, customers = 6, chairs = 3, visits = 20;

enum state { AWAY, WAITING, IN_CUT, CUT, UNCUT };

struct customer {
	enum state state;
	size_t barber;   /* IN_CUT: whose */
	uint64_t ticket; /* whose is lower came earlier */
};

/* What the monitor guards. */
static size_t customer_of[CLASSIC_ROLE_MAX]; /* of each barber; NOBODY: it sleeps */
static bool at_work[CLASSIC_ROLE_MAX];       /* each barber, until it is gone */
static struct customer visitors[CLASSIC_ROLE_MAX];
static uint64_t tickets;
static uint64_t cuts[CLASSIC_ROLE_MAX]; /* of each barber */
static uint64_t turned_away;            /* for want of a chair */
static uint64_t uncut;                  /* for want of a barber */
static uint64_t killed;                 /* customers, within a visit */
static bool out_of_turn;                /* somebody was cut before who came earlier */

static const struct guarded variables[] = {
	GUARDED_EACH(customer_of, barbers),
	GUARDED_EACH(at_work, barbers),
	GUARDED_EACH(visitors, customers),
	GUARDED(tickets),
	GUARDED_EACH(cuts, barbers),
	GUARDED(turned_away),
	GUARDED(uncut),
	GUARDED(killed),
	GUARDED(out_of_turn),
	{ .name = NULL },
};

static size_t count(enum state state)
{
	size_t found = 0;

	for (size_t i = 0; i < customers; i++)
		found += visitors[i].state == state ? 1 : 0;
	return found;
}

static size_t asleep(void)
{
	size_t found = 0;

	for (size_t i = 0; i < barbers; i++)
		found += at_work[i] && customer_of[i] == NOBODY ? 1 : 0;
	return found;
}

/* On how many chairs customers can wait. */
static size_t room(void)
{
	size_t found = chairs;

	for (size_t i = 0; i < barbers; i++)
		found += at_work[i] ? 0 : 1;
	return found;
}

static size_t first_waiting(void)
{
	size_t first = NOBODY;

	for (size_t i = 0; i < customers; i++)
		if (visitors[i].state == WAITING &&
		    (first == NOBODY || visitors[i].ticket < visitors[first].ticket))
			first = i;
	return first;
}

static void begin_cut(struct participant *self, size_t barber, size_t customer)
{
	struct customer *next = &visitors[customer];

	for (size_t i = 0; i < customers; i++)
		if (visitors[i].state == WAITING && visitors[i].ticket < next->ticket)
			out_of_turn = true;
	customer_of[barber] = customer;
	next->state = IN_CUT;
	next->barber = barber;
	participant_signal(self, "barber/%zu", barber);
}

/* Let those who wait sit down with barbers who sleep. */
static void seat(struct participant *self)
{
	for (size_t i = 0; i < barbers; i++) {
		const size_t customer = first_waiting();

		if (customer != NOBODY && at_work[i] && customer_of[i] == NOBODY)
			begin_cut(self, i, customer);
	}
}

/* With nobody left to cut them, all who wait go. */
static void close_shop(struct participant *self)
{
	for (size_t i = 0; i < customers; i++)
		if (visitors[i].state == WAITING) {
			visitors[i].state = UNCUT;
			participant_signal(self, "customer/%zu", i);
		}
}

static void cut(struct participant *self, size_t number)
{
	size_t *customer = &customer_of[number], served;

	participant_enter(self);
	for (;;) {
		while (*customer == NOBODY && participants_here(self, CUSTOMER) > 0)
			participant_wait(self, "barber/%zu", number);
		if (*customer == NOBODY)
			break;
		served = *customer;
		participant_exit(self);
		participant_pause(self); /* cuts */
		participant_enter(self);
		if (*customer != served) /* it has died meanwhile */
			continue;
		visitors[*customer].state = CUT;
		participant_signal(self, "customer/%zu", *customer);
		*customer = NOBODY;
		cuts[number]++;
		seat(self);
	}
	participant_exit(self);
}

/* One visit; inside. */
static void visit(struct participant *self, size_t number)
{
	struct customer *me = &visitors[number];

	me->ticket = tickets++;
	if (participants_here(self, BARBER) == 0) {
		uncut++;
		return;
	}
	if (asleep() == 0 && count(WAITING) >= room()) {
		turned_away++;
		return;
	}
	me->state = WAITING;
	seat(self);
	while (me->state != CUT && me->state != UNCUT)
		participant_wait(self, "customer/%zu", number);
	if (me->state == UNCUT)
		uncut++;
	me->state = AWAY;
}

static void come_often(struct participant *self, size_t number)
{
	for (uint64_t i = 0; i < visits; i++) {
		participant_pause(self); /* its hair grows */
		participant_enter(self);
		visit(self, number);
		participant_exit(self);
	}
}

static void barber_gone(struct participant *self, size_t number)
{
	size_t *customer = &customer_of[number];

	at_work[number] = false;
	if (*customer != NOBODY)
		visitors[*customer].state = WAITING;
	*customer = NOBODY;
	if (participants_here(self, BARBER) == 0)
		close_shop(self);
	seat(self);
}

static void customer_gone(struct participant *self, size_t number)
{
	struct customer *customer = &visitors[number];

	if (customer->state == IN_CUT)
		customer_of[customer->barber] = NOBODY;
	if (customer->state != AWAY && customer->state != CUT)
		killed++;
	customer->state = AWAY;
	seat(self);
	for (size_t i = 0; participants_here(self, CUSTOMER) == 0 && i < barbers; i++)
		participant_signal(self, "barber/%zu", i);
}

static void begin(void)
{
	for (size_t i = 0; i < barbers; i++) {
		customer_of[i] = NOBODY;
		at_work[i] = true;
	}
}

static const char *broken(void)
{
	uint64_t accounted =
	    turned_away + uncut + killed + count(WAITING) + count(IN_CUT) + count(UNCUT);
	size_t cutting = 0;

	for (size_t i = 0; i < barbers; i++) {
		const size_t customer = customer_of[i];

		accounted += cuts[i];
		if (customer == NOBODY)
			continue;
		cutting++;
		if (visitors[customer].state != IN_CUT || visitors[customer].barber != i)
			return "a barber is serving a customer who is not in that barber's chair";
	}
	if (cutting != count(IN_CUT))
		return "a customer is being served without a barber";
	if (count(WAITING) > room())
		return "more customers are waiting than there are chairs";
	if (count(WAITING) > 0 && asleep() > 0)
		return "a barber is asleep while a customer is waiting";
	if (out_of_turn)
		return "a customer was served out of FIFO order";
	if (accounted != tickets)
		return "a visit has no recorded outcome";
	return NULL;
}

static const char *tell(void)
{
	for (size_t i = 0; i < barbers; i++)
		printf("barber %zu served %" PRIu64 " customers\n", i + 1, cuts[i]);
	printf("%" PRIu64 " visits; %" PRIu64 " found the waiting room full\n", tickets,
	       turned_away);
	return uncut > 0 ? "some customers were not served: no barber is alive" : NULL;
}

static const struct classic_option options[] = {
	{ "barbers", "number of barbers", &barbers, 1, CLASSIC_ROLE_MAX, NULL },
	{ "customers", "number of customers", &customers, 1, CLASSIC_ROLE_MAX, NULL },
	{ "chairs", "number of chairs in the waiting room", &chairs, 0, CLASSIC_ROLE_MAX, NULL },
	{ "visits", "number of visits per customer", &visits, 1, 1000000, NULL },
	{ .name = NULL },
};

int main(int argc, char *argv[])
{
	static const struct classic sleeping_barber = {
		.name = "sleeping_barber",
		.purpose = "Run barbers that sleep until a customer arrives, and customers that "
		           "wait for a\nbarber if the waiting room has a free chair.",
		.options = options,
		.roles = { { "barber", &barbers, cut, barber_gone },
		           { "customer", &customers, come_often, customer_gone } },
		.variables = variables,
		.begin = begin,
		.broken = broken,
		.tell = tell,
	};

	return classic_main(&sleeping_barber, argc, argv);
}
