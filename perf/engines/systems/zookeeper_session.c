/* zookeeper_session.c: requests, answers and watches over the client library's threads. */
#include "zookeeper_internal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"

enum { NODE_BYTES = KEYS_TEXT_BYTES + 16, DIGITS = 10 };

/* One of the server's addresses may refuse a connection; the library then tries the next. */
enum { TRIES = 8 };

/* After an interruption nobody knows what the server has done. So that is the session's end for its
 * worker, and what it has left in lines ends with it. */
static int failure_of(struct zookeeper_connection *own, int code)
{
	static const struct {
		int code;
		int failure;
		bool lost;
	} known[] = {
		{ ZOK, 0, false },
		{ ZNONODE, ENOENT, false },
		{ ZNOAUTH, EACCES, false },
		{ ZSESSIONCLOSEDREQUIRESASLAUTH, EACCES, true },
		{ ZCONNECTIONLOSS, ECONNRESET, true },
		{ ZOPERATIONTIMEOUT, ETIMEDOUT, true },
		{ ZSESSIONEXPIRED, ESTALE, true },
		{ ZINVALIDSTATE, ESTALE, true },
	};
	for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++) {
		if (known[i].code != code)
			continue;
		if (known[i].lost)
			__atomic_store_n(&own->lost, known[i].failure, __ATOMIC_RELEASE);
		return known[i].failure;
	}
	sentence(own->error, own->error_bytes, "ZooKeeper: %s (error %d)", zerror(code), code);
	return EIO;
}

int zookeeper_lost(struct zookeeper_connection *own)
{
	return __atomic_load_n(&own->lost, __ATOMIC_ACQUIRE);
}

static void await(sem_t *event)
{
	while (sem_wait(event) != 0)
		continue;
}

static void name_node(char path[NODE_BYTES], const struct zookeeper_folder *folder, int64_t number)
{
	sentence(path, NODE_BYTES, "%s/%0*lld", folder->path, DIGITS, (long long)number);
}

static int64_t number_of(const char *path)
{
	size_t length = strlen(path);
	return length < DIGITS ? -1 : strtoll(path + length - DIGITS, NULL, 10);
}

void zookeeper_folder_name(struct zookeeper_folder *folder, const char *buffer_name,
                           const char *kind, size_t number)
{
	sentence(folder->path, sizeof(folder->path), "/%s.%s.%zu", buffer_name, kind, number);
	for (char *slash = folder->path + 1; (slash = strchr(slash, '/')) != NULL;)
		*slash = '-';
}

int zookeeper_create(struct zookeeper_connection *own, const struct zookeeper_folder *folder,
                     size_t bytes)
{
	char *zeros = calloc(1, bytes + 1);
	int code = ZCONNECTIONLOSS;
	if (zeros == NULL)
		return ENOMEM;
	for (int tries = 0; code == ZCONNECTIONLOSS && tries < (bytes > 0 ? 1 : TRIES); tries++)
		code = zoo_create(own->session, folder->path, zeros, (int)bytes,
		                  &ZOO_OPEN_ACL_UNSAFE, ZOO_PERSISTENT, NULL, 0);
	free(zeros);
	return failure_of(own, code == ZNODEEXISTS ? ZOK : code);
}

static void on_deleted(int code, const void *context)
{
	(void)code, (void)context; /* the deletion of the folder reports a child that is left */
}

int zookeeper_folder_remove(struct zookeeper_connection *own, const struct zookeeper_folder *folder)
{
	int code = ZNOTEMPTY;
	for (int tries = 0; (code == ZNOTEMPTY || code == ZCONNECTIONLOSS) && tries < TRIES;
	     tries++) {
		struct String_vector children = { .count = 0 };
		char path[NODE_BYTES];
		code = zoo_get_children(own->session, folder->path, 0, &children);
		for (int32_t i = 0; i < children.count; i++) {
			name_node(path, folder, number_of(children.data[i]));
			zoo_adelete(own->session, path, -1, on_deleted, NULL);
		}
		deallocate_String_vector(&children);
		if (code == ZOK)
			code = zoo_delete(own->session, folder->path, -1);
	}
	return failure_of(own, code == ZNONODE ? ZOK : code);
}

static void answer(struct zookeeper_connection *own, int code)
{
	int failure = failure_of(own, code);
	if (own->failure == 0)
		own->failure = failure;
	if (__atomic_sub_fetch(&own->unanswered, 1, __ATOMIC_ACQ_REL) == 0)
		sem_post(&own->answered);
}

static void expect(struct zookeeper_connection *own)
{
	__atomic_add_fetch(&own->unanswered, 1, __ATOMIC_ACQ_REL);
}

/* What could not be sent, as ${code} tells, gets no answer. */
static void sent(struct zookeeper_connection *own, int code)
{
	if (code != ZOK)
		answer(own, code);
}

void zookeeper_batch_begin(struct zookeeper_connection *own)
{
	own->failure = 0;
	__atomic_store_n(&own->unanswered, 1, __ATOMIC_RELEASE);
}

int zookeeper_batch_end(struct zookeeper_connection *own)
{
	answer(own, ZOK);
	await(&own->answered);
	return own->failure;
}

/* The library hands back as const what it was given as such. */
static struct zookeeper_connection *asker(const void *context)
{
	return (struct zookeeper_connection *)(uintptr_t)context;
}

static void on_done(int code, const void *context)
{
	answer(asker(context), code);
}

static void on_child(int code, const char *path, const void *context)
{
	if (code == ZOK)
		asker(context)->asked->own = number_of(path);
	answer(asker(context), code);
}

void zookeeper_ask_child(struct zookeeper_connection *own, struct zookeeper_folder *folder,
                         int kind, const void *value, size_t bytes)
{
	char path[NODE_BYTES];
	own->asked = folder;
	sentence(path, sizeof(path), "%s/", folder->path);
	expect(own);
	sent(own, zoo_acreate(own->session, path, value, (int)bytes, &ZOO_OPEN_ACL_UNSAFE,
	                      kind | ZOO_SEQUENCE, on_child, own));
}

static void on_line(int code, const struct String_vector *children, const void *context)
{
	struct zookeeper_connection *own = asker(context);
	own->before = 0;
	own->next = -1;
	for (int32_t i = 0; code == ZOK && i < children->count; i++) {
		int64_t number = number_of(children->data[i]);
		if (number >= own->asked->own)
			continue;
		own->before++;
		if (number > own->next)
			own->next = number;
	}
	answer(own, code);
}

void zookeeper_ask_line(struct zookeeper_connection *own, struct zookeeper_folder *line)
{
	own->asked = line;
	expect(own);
	sent(own, zoo_aget_children(own->session, line->path, 0, on_line, own));
}

/* cversion counts the children that came and those that went. Items go in their order, so how many
 * went is the number of the first one that is there. */
static void on_items(int code, const struct Stat *items, const void *context)
{
	struct zookeeper_connection *own = asker(context);
	if (code == ZOK) {
		own->there = items->numChildren;
		own->taken = ((int64_t)items->cversion - items->numChildren) / 2;
	}
	answer(own, code);
}

void zookeeper_ask_items(struct zookeeper_connection *own)
{
	expect(own);
	sent(own, zoo_aexists(own->session, own->items.path, 0, on_items, own));
}

static void on_item(int code, const char *value, int bytes, const struct Stat *stat,
                    const void *context)
{
	struct zookeeper_connection *own = asker(context);
	(void)stat;
	if (code == ZOK && bytes > 0 && bytes <= own->item_bytes)
		memcpy(own->item, value, (size_t)bytes);
	if (code == ZOK)
		own->item_bytes = bytes;
	answer(own, code);
}

void zookeeper_ask_first(struct zookeeper_connection *own, const struct zookeeper_folder *line)
{
	char item[NODE_BYTES];
	char place[NODE_BYTES];
	zoo_op_t steps[2];
	name_node(item, &own->items, own->taken);
	expect(own);
	sent(own, zoo_aget(own->session, item, 0, on_item, own));
	expect(own);
	if (line == NULL) {
		sent(own, zoo_adelete(own->session, item, -1, on_done, own));
		return;
	}
	name_node(place, line, line->own);
	zoo_delete_op_init(&steps[0], item, -1);
	zoo_delete_op_init(&steps[1], place, -1);
	sent(own, zoo_amulti(own->session, 2, steps, own->results, on_done, own));
}

/* Each watch that is waited for is to post once, so one that is left over must not. */
static void on_change(struct zookeeper_connection *own, int type, int wanted, int state)
{
	bool interrupted = type == ZOO_SESSION_EVENT && state != ZOO_CONNECTED_STATE;
	if (interrupted)
		failure_of(own, ZCONNECTIONLOSS);
	if (interrupted || type == wanted)
		sem_post(&own->changed);
}

static void on_end(zhandle_t *session, int type, int state, const char *path, void *context)
{
	(void)session;
	(void)path;
	on_change(context, type, ZOO_DELETED_EVENT, state);
}

static void on_start(zhandle_t *session, int type, int state, const char *path, void *context)
{
	(void)session;
	(void)path;
	on_change(context, type, ZOO_CREATED_EVENT, state);
}

/* Its children are asked for, of which there are none: that brings no data, and unlike a question
 * whether it exists it leaves no watch behind on what is gone. */
int zookeeper_await_end(struct zookeeper_connection *own, const struct zookeeper_folder *folder,
                        int64_t number)
{
	char path[NODE_BYTES];
	struct String_vector none = { .count = 0 };
	name_node(path, folder, number);
	int failure = failure_of(own, zoo_wget_children(own->session, path, on_end, own, &none));
	if (failure != 0)
		return failure == ENOENT ? 0 : failure;
	deallocate_String_vector(&none);
	await(&own->changed);
	return zookeeper_lost(own);
}

int zookeeper_await_start(struct zookeeper_connection *own, const struct zookeeper_folder *folder,
                          int64_t number)
{
	char path[NODE_BYTES];
	struct Stat stat;
	name_node(path, folder, number);
	int failure = failure_of(own, zoo_wexists(own->session, path, on_start, own, &stat));
	if (failure != ENOENT)
		return failure;
	/* It may have come and gone before it was watched. If it went later, the watch has posted:
	 * the server tells of a change before it answers with it. */
	zookeeper_batch_begin(own);
	zookeeper_ask_items(own);
	failure = zookeeper_batch_end(own);
	if (failure != 0)
		return failure;
	if (own->taken > number) {
		sem_trywait(&own->changed);
		return 0;
	}
	await(&own->changed);
	own->there = 1;
	return zookeeper_lost(own);
}

int zookeeper_leave(struct zookeeper_connection *own, const struct zookeeper_folder *folder)
{
	char path[NODE_BYTES];
	name_node(path, folder, folder->own);
	return failure_of(own, zoo_delete(own->session, path, -1));
}
