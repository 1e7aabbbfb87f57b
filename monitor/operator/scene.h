/* scene.h: some or all monitors of a server at about one time, and who waits for whom. */
#ifndef DMONITOR_SCENE_H
#define DMONITOR_SCENE_H

#include "listing.h"

struct scene {
	struct question *question;
	struct listing monitors; /* as LIST tells of each */
	bool complete;           /* it has all of them */
};

/* Fetch those of the ${count} monitors in ${names} that are in use, or all monitors if ${count} is
 * 0. Returns false after printing an error, and then there is nothing to free. */
bool scene_look_at(struct question *question, char *const *names, size_t count,
                   struct scene *scene);
void scene_fini(struct scene *scene);

/* Add monitors. A server older than 0.3.0 can only send all of them. False: the error has been
 * printed. */
bool scene_add(struct scene *scene, char *const *names, size_t count);
bool scene_add_all(struct scene *scene);

/* The monitor ${name}; NULL: nobody uses it, or it has not been added. */
const cJSON *scene_find(const struct scene *scene, const char *name);

/* The owner of ${monitor}, and its hold time; -1 without an owner. */
const cJSON *scene_owner(const cJSON *monitor);
int64_t scene_held_ms(const cJSON *monitor);

/* Sort the monitors by descending ${value}. scene_find() does not work afterwards. */
void scene_sort(const struct scene *scene, int64_t (*value)(const cJSON *monitor));

/* An actor is a client, or a thread whose sessions have the IDs X-HEX and X-HEX+N, where HEX is 16
 * hexadecimal digits and N is a decimal number. */
bool scene_is_thread(const char *id);
int scene_compare_actors(const char *left_id, const char *right_id);

/* Add and return a monitor that the client ${id} waits for, with its ${condition}, or "" in the
 * entry queue. NULL: there is none, or question->status has an error. Only a complete scene
 * includes the waits of the actor's other sessions. */
const cJSON *scene_wait(struct scene *scene, const char *id,
                        char condition[DMONITOR_NAME_BYTES + 1]);

/* Return a new array of cycles, or NULL if memory is short. A cycle is an array of references to
 * monitors, each of whose owners is queued for the next one. */
cJSON *scene_deadlocks(const struct scene *scene);

#endif
