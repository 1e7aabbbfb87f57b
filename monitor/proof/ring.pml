/*
 * ring.pml: the token of a ring in shared memory (buffer/ring.c). A borrower makes transfers with
 * every second token of its loan, and may stop for ever between two. Another client seizes the loan.
 * With EXPIRES, the server may also end the loan at any time. Each step is one atomic operation.
 */
#define FIRST 2
#define COUNT 6

#if defined(MUTANT_COMMITS_UNCHECKED) || defined(REACH_UNKNOWN_OUTCOME)
#define EXPIRES
#endif

byte token;                 /* in the ring */
byte tail;                  /* the items in the ring */
byte confirmed;             /* the items whose put has returned 0 */
bit lent = 1;               /* as the server sees it */
bit borrower_inside, other_inside, other_looked;
byte other_saw;

active proctype borrower()
{
	byte own = FIRST;

	do
	:: own < FIRST + COUNT ->
		atomic {
			if
#ifndef MUTANT_REENTERS_UNCHECKED
			:: token > own -> break /* forfeit */
#endif
			:: else -> token = (token < own -> own : token); borrower_inside = 1
			fi
		};
#ifndef EXPIRES
		assert(lent && !other_inside);
#endif
		tail++;
		borrower_inside = 0;
		atomic {
			if
#ifndef MUTANT_COMMITS_UNCHECKED
			:: token != own ->
#ifdef REACH_UNKNOWN_OUTCOME
				assert(false);
#endif
				break
#endif
			:: else ->
#ifndef MUTANT_LEAVES_SILENTLY
				token = (token == own -> own + 1 : token);
#endif
				confirmed++
			fi;
			/* An owner that has missed a confirmed item would sleep beside it. */
			assert(!other_looked || other_saw >= confirmed)
		};
		own = own + 2
	:: own > FIRST -> break /* stopped */
	od
}

#ifdef EXPIRES
active proctype lease()
{
	lent = 0
}
#endif

/* That this process ends shows that a stopped borrower blocks nobody. */
active proctype other()
{
	byte seen;

	do
	:: !lent -> break
#ifdef MUTANT_SEIZES_INSIDE
	:: atomic { lent && token >= FIRST -> seen = token };
#else
	:: atomic { lent && token >= FIRST && (token - FIRST) % 2 == 1 -> seen = token };
#endif
		atomic {
			if
#ifndef MUTANT_SEIZURE_STORES
			:: token != seen -> seen = 0
#endif
			:: else -> token = FIRST + COUNT
			fi
		};
		if
		:: seen != 0 -> lent = 0 /* SEIZE */
		:: else
		fi
	od;
	atomic { token = FIRST + COUNT; other_inside = 1 };
#ifndef EXPIRES
	assert(!borrower_inside);
#endif
	atomic { other_saw = tail; other_looked = 1 }
}
