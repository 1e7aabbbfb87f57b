/*
 * journal_etcd.c: a journal in etcd: each row is a key under NAME/rows/. What one transaction
 * cannot take is first put into pieces, which count once the turn's key says how many there are.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#include "etcd_changes.h"
#include "etcd_store.h"

/* Found by the server when it loads this. */
extern const struct journal_way journal_etcd_way __attribute__((visibility("default")));

/* ----- Pieces ----- */

/* Put ${piece} where the next leader finds it. */
static int put_piece(struct store *store, size_t number, const struct dmonitor_text *piece)
{
	struct dmonitor_text put = { .length = 0 };
	char name[24];
	bool failed;

	snprintf(name, sizeof(name), "%08zu", number);
	etcd_add_put(&put, &store->leader, "pieces/", name, piece->bytes, piece->length);
	failed = put.failed;
	if (!failed)
		store_take_turn(store, "", &put);
	dmonitor_text_fini(&put);
	return failed ? ENOMEM : 0;
}

/* The text or bytes that ${row} has as ${field}, with a NUL behind them, to be freed; NULL: out of
 * memory. */
static char *decode(const cJSON *row, const char *field, size_t *size_bytes)
{
	const char *text = cJSON_GetStringValue(cJSON_GetObjectItem(row, field));
	char *bytes;

	*size_bytes = 0;
	text = text == NULL ? "" : text;
	bytes = malloc(strlen(text) + 1);
	if (bytes == NULL)
		return NULL;
	(void)etcd_decode(text, bytes, strlen(text), size_bytes); /* etcd writes nothing else */
	bytes[*size_bytes] = '\0';
	return bytes;
}

/* The key of ${row} behind NAME/${prefix}. */
static char *decode_key(const struct store *store, const cJSON *row, const char *prefix)
{
	const size_t before = strlen(store->name) + 1 + strlen(prefix);
	size_t size_bytes;
	char *key = decode(row, "key", &size_bytes);

	if (key != NULL && size_bytes >= before)
		memmove(key, key + before, size_bytes - before + 1);
	return key;
}

/* What is done with a row; its ${value} ends with a NUL that is not counted. */
typedef int row_function(struct store *store, void *context, const char *key, const char *value,
                         size_t value_bytes);

static int take_row(struct store *store, const cJSON *row, const char *prefix, row_function *take,
                    void *context, char **last)
{
	size_t value_bytes;
	char *value = decode(row, "value", &value_bytes);
	int result = ENOMEM;

	free(*last);
	*last = decode_key(store, row, prefix);
	if (*last != NULL && value != NULL)
		result = take(store, context, *last, value, value_bytes);
	free(value);
	return result;
}

/* Give ${take} all rows whose keys begin with ${prefix}, in their order: 0, or what it returned. */
static int read_all(struct store *store, const char *prefix, row_function *take, void *context)
{
	char *last = NULL;
	bool more = true;
	int result = 0;

	while (more && result == 0) {
		const cJSON *row;
		cJSON *rows;

		store_keep_leading(store);
		while ((result = etcd_read(&store->leader, prefix, last, &rows)) != 0) {
			store_endure(store, result);
			store_keep_leading(store); /* while pages become small enough */
		}
		more = cJSON_GetArraySize(rows) > 0;
		cJSON_ArrayForEach (row, rows)
			result = result != 0 ? result
			                     : take_row(store, row, prefix, take, context, &last);
		cJSON_Delete(rows);
	}
	free(last);
	return result;
}

/* The turn's key says how many count; others are left of a turn that came to nothing. */
static int apply_piece(struct store *store, void *context, const char *key, const char *value,
                       size_t value_bytes)
{
	const struct dmonitor_text piece = { .bytes = (char *)(uintptr_t)value,
		                             .length = value_bytes };

	if (strtoull(key, NULL, 10) < strtoull(context, NULL, 10))
		store_take_turn(store, context, &piece);
	return 0;
}

/* Put the ${count} pieces that the turn's key tells of where they belong. */
static int apply_pieces(struct store *store, char *count)
{
	struct dmonitor_text clear = { .length = 0 };
	int result = read_all(store, "pieces/", apply_piece, count);

	etcd_add_clearing(&clear, &store->leader, "pieces/");
	if (result == 0 && clear.failed)
		result = ENOMEM;
	if (result == 0)
		store_take_turn(store, "", &clear);
	dmonitor_text_fini(&clear);
	return result;
}

/* ----- The journal ----- */

static int write_in_pieces(struct store *store, const struct dmonitor_kept_row *changes)
{
	struct dmonitor_text piece = { .length = 0 };
	char count[24];
	size_t pieces = 0;
	int result = 0;

	while (changes != NULL && result == 0) {
		etcd_changes_cut(&store->leader, &changes, &piece);
		result = piece.failed ? ENOMEM : put_piece(store, pieces++, &piece);
	}
	dmonitor_text_fini(&piece);
	if (result != 0)
		return result;
	snprintf(count, sizeof(count), "%zu", pieces);
	store_take_turn(store, count, NULL);
	return apply_pieces(store, count);
}

/* Returns 0 or ENOMEM. */
static int write_format(struct store *store, int format)
{
	struct dmonitor_text put = { .length = 0 };
	char server[32];

	snprintf(server, sizeof(server), "%d %s", format, store->number);
	etcd_add_put(&put, &store->leader, "server", "", server, strlen(server));
	if (!put.failed) {
		store_take_turn(store, "", &put);
		store->format = format;
	}
	dmonitor_text_fini(&put);
	return store->format == format ? 0 : ENOMEM;
}

static int try_to_write(struct store *store, const struct dmonitor_core *core)
{
	struct dmonitor_text piece = { .length = 0 };
	struct dmonitor_kept_row *changes = NULL;
	const struct dmonitor_kept_row *rest;
	int result = dmonitor_core_changes(core, dmonitor_kept_take, &changes);

	if (result == 0 && dmonitor_core_format(core) > store->format)
		result = write_format(store, dmonitor_core_format(core));
	rest = changes;
	if (result == 0)
		etcd_changes_cut(&store->leader, &rest, &piece);
	if (piece.failed)
		result = ENOMEM;
	if (result == 0 && rest == NULL)
		store_take_turn(store, "", &piece);
	else if (result == 0)
		result = write_in_pieces(store, changes);
	dmonitor_text_fini(&piece);
	dmonitor_kept_forget(&changes);
	return result;
}

static void write_changes(struct journal *journal, struct dmonitor_core *core, int64_t record_bytes)
{
	struct store *store = (struct store *)journal;
	int result;

	(void)record_bytes;
	if (dmonitor_core_changed(core)) {
		while ((result = try_to_write(store, core)) != 0)
			store_endure(store, result);
		dmonitor_core_written(core);
	}
	store_compact(store);
	store_keep_leading(store);
	store_recover(store);
}

struct reading {
	struct dmonitor_core *core;
	char *sentence;
};

static int read_row(struct store *store, void *context, const char *key, const char *value,
                    size_t value_bytes)
{
	const struct reading *reading = context;
	const struct dmonitor_row row = { key, value, value_bytes };
	const int result = dmonitor_core_read(reading->core, &row);

	if (result == EINVAL)
		server_say(reading->sentence, result,
		           "journal %s is corrupt at row \"%s\"; restore it from a backup or "
		           "choose a different --journal",
		           store->place, key);
	else if (result != 0)
		server_say(reading->sentence, result, "out of memory while loading journal %s",
		           store->place);
	return result;
}

static int finish_turn(struct store *store, void *context, const char *key, const char *value,
                       size_t value_bytes)
{
	char *count = value_bytes == 0 ? NULL : strdup(value);
	const int result = count == NULL ? 0 : apply_pieces(store, count);

	(void)context;
	(void)key;
	free(count);
	return result;
}

static int read_rows(struct journal *journal, struct dmonitor_core *core, char *sentence)
{
	struct store *store = (struct store *)journal;
	struct reading reading = { core, sentence };
	int result = read_all(store, "turn", finish_turn, NULL);

	if (result != 0)
		return server_say(sentence, result, "cannot recover from journal %s: %s",
		                  store->place, strerror(result));
	return read_all(store, "rows/", read_row, &reading);
}

static int read_number(struct store *store, void *context, const char *key, const char *value,
                       size_t value_bytes)
{
	(void)key;
	(void)value_bytes;
	(void)sscanf(value, "%d %16s", (int *)context, store->number);
	return 0;
}

/* See that its format is one that we know, or begin. */
static int look_at_format(struct store *store, char *sentence)
{
	uint64_t random = 0;
	int format = 0;
	const int result = read_all(store, "server", read_number, &format);

	if (result != 0 || format > DMONITOR_JOURNAL_FORMAT)
		return server_say(sentence, result == 0 ? EINVAL : result,
		                  "journal %s has format version %d, but this monitor_server "
		                  "supports only versions up to %d; use a newer release",
		                  store->place, format, DMONITOR_JOURNAL_FORMAT);
	store->format = format;
	if (format > 0)
		return 0;
	getrandom(&random, sizeof(random), 0);
	snprintf(store->number, sizeof(store->number), "%016" PRIx64, random);
	return write_format(store, 1) == 0 ? 0 : server_say(sentence, ENOMEM, "out of memory");
}

static void close_store(struct journal *journal)
{
	struct store *store = (struct store *)journal;

	if (store->leader.members != NULL)
		etcd_lead_no_more(&store->leader);
	etcd_members_close(store->leader.members);
	free(store->place);
	free(store->name);
	free(store);
}

/* Cut etcd://LIST/NAME, or etcds://: the members, and the name. */
static int read_place(struct store *store, const char *place, char *sentence)
{
	char *list = strdup(strstr(place, "://") + 3),
	     *slash = list == NULL ? NULL : strchr(list, '/');
	int result = 0;

	store->place = strdup(place);
	if (slash != NULL)
		*slash++ = '\0';
	store->name = strdup(slash == NULL ? "" : slash);
	if (list == NULL || store->place == NULL || store->name == NULL)
		result = server_say(sentence, ENOMEM, "out of memory");
	else if (list[0] == '\0' || store->name[0] == '\0')
		result = server_say(
		    sentence, EINVAL,
		    "invalid journal address %s: expected etcd://HOST:PORT[,HOST:PORT...]/NAME",
		    place);
	else if (etcd_members_open(list, strncmp(place, "etcds", 5) == 0, &store->leader.members) !=
	         0)
		result = server_say(sentence, ENOMEM, "out of memory");
	free(list);
	return result;
}

static int open_store(const char *place, const struct journal_wishes *wishes,
                      struct journal **journal, char *sentence)
{
	struct store *made = calloc(1, sizeof(*made));
	int result;

	if (made == NULL)
		return server_say(sentence, ENOMEM, "out of memory");
	made->journal.way = &journal_etcd_way;
	made->journal.wishes = *wishes;
	made->journal.is_shared = true;
	made->leader.page = 1000;
	result = read_place(made, place, sentence);
	made->leader.name = made->name;
	if (result == 0)
		*journal = &made->journal;
	else
		close_store(&made->journal);
	return result;
}

static int acquire(struct journal *journal, char *sentence)
{
	struct store *store = (struct store *)journal;
	const int result = etcd_lead(&store->leader);

	if (result != 0 && result != EAGAIN)
		return server_say(sentence, EPROTO, "cannot use etcd for journal %s: %s",
		                  store->place, etcd_members_fault(store->leader.members));
	return result != 0 ? result : look_at_format(store, sentence);
}

/* Shared memory may live on another machine than the server: nobody can tell that it has ended. */
static void identify(const struct journal *journal, char *text, size_t room_bytes)
{
	snprintf(text, room_bytes, "kept/etcd/%s", ((const struct store *)journal)->number);
}

const struct journal_way journal_etcd_way = { .open = open_store,
	                                      .close = close_store,
	                                      .acquire = acquire,
	                                      .identity = identify,
	                                      .read = read_rows,
	                                      .write = write_changes };
