/*
 * turns.pml: the wakeups of a bounded buffer whose clients wake waiters in turn, may keep their tickets
 * when they wait, and may make several transfers per grant. Client 0 may instead send ordinary
 * signals. A loan may be seized, which loses its wakeups. Every client must finish its transfers.
 */
#ifndef CAPACITY
#define CAPACITY 2
#endif
#define CLIENTS 4 /* the even ones put, and wait on condition 0; the odd ones get */
#define ITEMS   2
#define NOBODY  CLIENTS

mtype = { OUT, LINE, INSIDE, WAITS }
mtype state[CLIENTS] = OUT;
byte ticket[CLIENTS], left[CLIENTS] = ITEMS;
bit marked[CLIENTS];
byte last_ticket, length, owner = NOBODY, turn = NOBODY;
bit lends;   /* the waiters ask for loans */
bit signals; /* client 0 sends ordinary signals */
hidden byte k, found;

#define READY(role) ((role) == 0 -> length < CAPACITY : length > 0)

#define ROLE_WAITS(role) (state[role] == WAITS || state[role + 2] == WAITS)
#define BOTH_WAIT        (ROLE_WAITS(0) && ROLE_WAITS(1))

#define OLDEST(condition) \
	found = NOBODY; \
	for (k : 0 .. CLIENTS - 1) { \
		if \
		:: (condition) && (found == NOBODY || ticket[k] < ticket[found]) -> found = k \
		:: else \
		fi \
	}

inline hand_over()
{
	OLDEST((state[k] == LINE && (lends || !BOTH_WAIT)) || (state[k] == WAITS && marked[k]));
	if
	:: found != NOBODY && state[found] == WAITS && turn == NOBODY -> turn = found; state[found] = LINE; marked[found] = 0
	:: else
	fi;
	OLDEST(state[k] == LINE);
	owner = found;
	if
	:: owner != NOBODY -> state[owner] = INSIDE; turn = (turn == owner -> NOBODY : turn)
	:: else
	fi
}

inline give_turns()
{
	for (k : 0 .. CLIENTS - 1) {
#ifdef MUTANT_WAKES_ONLY_THE_OTHER_ROLE
		marked[k] = (state[k] == WAITS && READY(k % 2) && k % 2 != me % 2)
#else
		marked[k] = (state[k] == WAITS && READY(k % 2))
#endif
	}
}

inline wake_all()
{
	for (k : 0 .. CLIENTS - 1) {
		state[k] = (state[k] == WAITS -> LINE : state[k]);
		marked[k] = 0
	}
}

inline transfer()
{
	length = (me % 2 == 0 -> length + 1 : length - 1);
	left[me]--;
	moved = 1
}

proctype client(byte me)
{
	bit moved;

	do
	:: d_step {
		state[me] == OUT && left[me] > 0 ->
		last_ticket++;
		ticket[me] = last_ticket;
		state[me] = LINE;
		if
		:: owner == NOBODY -> hand_over()
		:: else
		fi
	}
	:: d_step { owner == me && left[me] > 0 && READY(me % 2) && !(moved && me == 0 && signals) -> transfer() }
	:: d_step { /* EXIT */
		owner == me && moved ->
		if
		:: me == 0 && signals ->
			OLDEST(state[k] == WAITS && k % 2 == 1);
			if
			:: found != NOBODY -> state[found] = LINE; marked[found] = 0
			:: else
			fi
		:: else -> give_turns()
		fi;
		state[me] = OUT; ticket[me] = 0; moved = 0;
		hand_over()
	}
	:: d_step { /* SEIZE */
		owner == me && moved && !(me == 0 && signals) ->
#ifndef MUTANT_SEIZURE_WAKES_NOBODY
		wake_all();
#endif
		state[me] = OUT; ticket[me] = 0; moved = 0;
		hand_over()
	}
	:: atomic { /* WAIT */
		owner == me && left[me] > 0 && !READY(me % 2) && !(moved && me == 0 && signals) ->
		if
		:: me == 0 && signals
		:: else -> give_turns()
		fi;
		if
		:: true -> last_ticket++; ticket[me] = last_ticket
		:: !(me == 0 && signals) ->
#ifdef REACH_TICKET_IS_KEPT
			assert(ticket[me] == last_ticket)
#else
			skip
#endif
		fi;
		state[me] = WAITS; moved = 0;
		hand_over()
	}
	:: state[me] == OUT && left[me] == 0 -> break
	od
}

init
{
	atomic {
		if
		:: signals = 0
		:: signals = 1
		fi;
		if
		:: lends = 0
		:: lends = 1
		fi;
		run client(0); run client(1); run client(2); run client(3)
	}
}
