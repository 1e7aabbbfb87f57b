/*
 * world.h: one core, its clients and the network between them, in virtual time. A story is a
 * script of what clients do and when; its trace is what they hear and when.
 *
 * A line of a script is `TIME WHO VERB ARGUMENTS`, times in ms and rising. Messages travel for 1 ms
 * each way. Who begins with ~ polls, others say HELLO first. WHO may be a list: a,b,c.
 *
 *   ENTER m [timeout=N]             EXIT m [signal=c,d] [broadcast=c] [abandoned] [quiet] [leave]
 *   WAIT m c [timeout=N] [signal=]  SIGNAL m c, BROADCAST m c
 *   CHECK_GRANT m                   CHECK_AWAKENED m c
 *   CANCEL [m]                      CHECK m [token=N]
 *   HELLO [lease=N] [session=SECRET] [attempt=N] [path=direct|proxy]  with a path, it has an
 * address BEAT  BYE                       (a beat goes by itself when nothing else did, unless
 * MUTE) ENTER, WAIT, CHECK_GRANT, CHECK_AWAKENED ... since=0|mine|N  variables are wanted, of what
 * has changed since the token #N, or that of the client's last grant ENTER, WAIT ... lend  as a
 * loan, if that can be: the grant then says lent, and perhaps wanted (others are in line) and
 * waiting (others wait on conditions) EXIT, WAIT ... turns  whom broadcast awakens come one after
 * the other USING m, WRITE m EXIT, WAIT, WRITE ... set=a:3,b:0 unset=c  a gets a value of 3 bytes,
 * b an empty one, c none
 *   ENTER, WAIT, EXIT ... fenced    WAIT ... again    SEIZE m token=N
 *   ... as=ID  a session's request says this process_id too
 *   CLOSE [eof|local]  the connection ends, by that cause     OPEN [key=N]  another one begins
 *   RESUME [path=]  OPEN, and HELLO with the secret
 *   REPEAT  send the last numbered request again, byte for byte; OLDER: the one before it
 *   MUTE    no more beats
 *   STALL N the server stands still for N ms (WHO: -)
 *
 * A trace's line is `[TIME] WHO status what`, tokens counted from the server's first, as #1; what
 * variables a grant carries stands behind `all` or `changes`: a:3 is set, -c was unset.
 */
#ifndef DMONITOR_TEST_WORLD_H
#define DMONITOR_TEST_WORLD_H

#include "monitor/core/core.h"

/* Play ${script} and compare what was heard with ${trace}; both end each line with a newline.
 * After every step the core's invariants are checked, and its replies are compared with the
 * reference model's. */
void world_story(const char *script, const char *trace);

/* The same, with a server that has these limits. */
void world_story_limited(const struct dmonitor_limits *limits, const char *script,
                         const char *trace);

/* The same, with one that lends for ${tenure_us}. */
void world_story_of_loans(int64_t tenure_us, const char *script, const char *trace);

/* The same, with one that ends who is inside for longer than ${max_hold_ms}. */
void world_story_of_holds(int64_t max_hold_ms, const char *script, const char *trace);

/* The same, with a server that has these options. */
void world_story_with(const struct dmonitor_core_options *options, const char *script,
                      const char *trace);

/* Play ${script}; the trace is for the caller to free. */
char *world_play(const char *script);

#endif
