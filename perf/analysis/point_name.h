/*
 * point_name.h: what to call a point, so that people can tell it from the others: only what differs
 * is named. The words are those of the table of keys. Pure.
 */
#ifndef PERF_POINT_NAME_H
#define PERF_POINT_NAME_H

#include "run_set.h"

enum {
	POINT_NAME_BYTES = 512,
	POINT_NAME_SIZE = 1 << FACTOR_WORKERS | 1 << FACTOR_ITEMS | 1 << FACTOR_CAPACITY
};

/* Name a value of ${key}, by its title in the table of keys. */
void point_name_key(const struct key *key, const char *value, char text[POINT_NAME_BYTES]);

/* Name the factors ${set} of ${point}, with commas between: "monitor-poll, every 10 ms". */
void point_name_factors(const struct run_set_point *point, factor_set set,
                        char text[POINT_NAME_BYTES]);

/* The same of one of several that ${set} tells apart, of which one may have nothing that is told.
 */
void point_name_apart(const struct run_set_point *point, factor_set set,
                      char text[POINT_NAME_BYTES]);

/* Name what tells ${point} from the other points of its scenario: "every 10 ms"; "" if it is the
 * only one. In a file without scenarios also its workers, items and capacity. */
void point_name(const struct run_set_point *point, char text[POINT_NAME_BYTES]);

/* The same, with its scenario before it. */
void point_name_whole(const struct run_set_point *point, char text[POINT_NAME_BYTES]);

/* Join a name and factors with a comma, if neither is "". */
void point_name_join(const char *name, const char *factors, char text[POINT_NAME_BYTES]);

/* Name the keys that the point's scenario sweeps although the point has no value for them. */
void point_name_others(const struct run_set_point *point, char text[RUN_SET_TITLE_BYTES]);

/* The value of ${factor} without the key's name, as on a tick: "4 KiB", "exp(1 ms)", "none". */
void point_name_value(const struct run_set_point *point, enum factor factor,
                      char text[POINT_NAME_BYTES]);

/* The factor that --by calls so, by a key or as "workers" and "build"; FACTOR_NONE, and a sentence
 * in ${error}, if there is none. With results at hand, use run_set_find_axis(). */
enum factor point_name_find(const char *name, char error[RUN_SET_ERROR_BYTES]);

/* What --by calls ${factor}; "" if it is none of its axes. */
const char *point_name_axis(enum factor factor);

/* What stands above a column of ${factor}. */
const char *point_name_heading(enum factor factor);

/* Whether its values are numbers. */
bool point_name_is_number(enum factor factor);

/* FACTOR_CLOCK if the whole scenario of ${point} is simulated, so that no axis shows that. */
factor_set point_name_mark(const struct run_set_point *point);

#endif
