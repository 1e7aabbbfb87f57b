/*
 * storage_variables.c: a buffer's items in the monitor's own variables, for processes of any
 * machines that share nothing but the server.
 *
 * Items are numbered, from the token by which the buffer was made on: each is moved by a token of
 * its own, so no two buffers of a name have had one number. The variable "buffer" tells both sizes
 * and the number of the next item to be taken; item N lies in "buffer.(N modulo capacity)", behind
 * N itself. What is in the buffer are the items from the next one on, as many as follow one
 * another. So a put writes one variable, a get writes one, and each is whole or absent with that
 * one: the server writes it when the monitor is left, for its owner alone. Numbers are big-endian.
 *
 * A buffer is discarded with the first message: from then on "buffer" tells of items of no size,
 * and the capacity is how many slots may be left. Those of a large buffer go in several
 * messages, and if who sends them is killed, whoever makes a buffer of that name goes on.
 */
#include "storage.h"

#include <endian.h>
#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/client/ownership.h"
#include "queue.h"

#define BUFFER "buffer"

enum {
	NUMBER_BYTES = sizeof(uint64_t),
	HEADER_BYTES = sizeof(BUFFER) - 1 + 3 * NUMBER_BYTES,
	/* What a server keeps of one monitor, unless it allows less. */
	VARIABLES_MAX = 16384,
	VARIABLE_BYTES_MAX = 1 << 20,
	SLOT_NAME_BYTES = sizeof(BUFFER ".12345"),
	/* What a grant takes to tell of an item, besides the item. */
	SLOT_TOLD_BYTES =
	    sizeof("{\"name\":\"\",\"size_bytes\":1234567},") + SLOT_NAME_BYTES + NUMBER_BYTES,
	/* What items that are left in their slots when they are taken may come to. */
	LEFT_BYTES_MAX = 32 << 10
};

/* The variable "buffer". */
struct header {
	uint64_t capacity;       /* of what is discarded: slots that may be left */
	uint64_t item_max_bytes; /* 0: it is discarded */
	uint64_t taken;          /* the next item to be taken: all before it are */
};

/* Of this process. */
struct variables {
	dmonitor *monitor;
	struct header header; /* as last seen */
	uint64_t put;         /* the next item to be put, when that was last looked for */
	unsigned char *slot;  /* room for the value of one */
};

static void pack(unsigned char *bytes, uint64_t number)
{
	const uint64_t packed = htobe64(number);

	memcpy(bytes, &packed, NUMBER_BYTES);
}

static uint64_t unpack(const unsigned char *bytes)
{
	uint64_t packed;

	memcpy(&packed, bytes, NUMBER_BYTES);
	return be64toh(packed);
}

static int write_header(dmonitor *monitor, const struct header *header)
{
	unsigned char bytes[3 * NUMBER_BYTES];

	pack(bytes, header->capacity);
	pack(bytes + NUMBER_BYTES, header->item_max_bytes);
	pack(bytes + 2 * NUMBER_BYTES, header->taken);
	return dmonitor_set(monitor, BUFFER, bytes, sizeof(bytes));
}

static int read_header(dmonitor *monitor, struct header *header)
{
	const void *value;
	const unsigned char *bytes;
	size_t size_bytes;
	const int error = dmonitor_get(monitor, BUFFER, &value, &size_bytes);

	if (error != 0)
		return error;
	if (size_bytes != 3 * NUMBER_BYTES)
		return EPROTO;
	bytes = value;
	header->capacity = unpack(bytes);
	header->item_max_bytes = unpack(bytes + NUMBER_BYTES);
	header->taken = unpack(bytes + 2 * NUMBER_BYTES);
	return 0;
}

/* See how many were taken by now. ENOENT: there is no buffer; EEXIST: it has other sizes. */
static int look(struct variables *variables)
{
	struct header seen;
	const int error = read_header(variables->monitor, &seen);

	if (error != 0)
		return error;
	if (seen.item_max_bytes == 0)
		return ENOENT;
	if (seen.capacity != variables->header.capacity ||
	    seen.item_max_bytes != variables->header.item_max_bytes)
		return EEXIST;
	variables->header.taken = seen.taken;
	return 0;
}

static void name_slot(uint64_t slot, char *name)
{
	char digits[SLOT_NAME_BYTES];
	char *first = digits + sizeof(digits);

	*--first = '\0';
	do
		*--first = (char)('0' + slot % 10);
	while ((slot /= 10) > 0);
	memcpy(name, BUFFER ".", sizeof(BUFFER));
	strcpy(name + sizeof(BUFFER), first);
}

/* The slot of item ${number}. */
static void name_slot_of(const struct variables *variables, uint64_t number, char *name)
{
	name_slot(number % variables->header.capacity, name);
}

/* Find item ${number}; ENOENT: it is not there. */
static int find(const struct variables *variables, uint64_t number, const unsigned char **item,
                size_t *size_bytes)
{
	char name[SLOT_NAME_BYTES];
	const void *value;
	int error;

	name_slot_of(variables, number, name);
	if ((error = dmonitor_get(variables->monitor, name, &value, size_bytes)) != 0)
		return error;
	if (*size_bytes < NUMBER_BYTES ||
	    *size_bytes > NUMBER_BYTES + variables->header.item_max_bytes)
		return EPROTO;
	if (unpack(value) != number)
		return ENOENT;
	*item = (const unsigned char *)value + NUMBER_BYTES;
	*size_bytes -= NUMBER_BYTES;
	return 0;
}

/* What the limits of a server hold. */
static size_t storage_capacity_max(size_t item_max_bytes)
{
	const size_t slot_bytes = SLOT_NAME_BYTES - 1 + NUMBER_BYTES + item_max_bytes;
	const size_t capacity = (VARIABLE_BYTES_MAX - HEADER_BYTES) / slot_bytes;

	return capacity < VARIABLES_MAX ? capacity : VARIABLES_MAX - 1;
}

static void storage_close(void *state)
{
	struct variables *variables = state;

	free(variables->slot);
	free(variables);
}

/* Unset the slots that may be left, as far as one message can name them. EMSGSIZE: there are more.
 */
static int sweep_some(dmonitor *monitor, const struct header *left)
{
	const struct header discarded = { .capacity = left->capacity };
	int error;

	if (left->capacity > VARIABLES_MAX)
		return EPROTO;
	error = write_header(monitor, &discarded);
	/* What is gone already takes no room in the message. */
	for (uint64_t slot = 0; error == 0 && slot < left->capacity; slot++) {
		char name[SLOT_NAME_BYTES];

		name_slot(slot, name);
		error = dmonitor_unset(monitor, name);
	}
	return error != 0 ? error : dmonitor_unset(monitor, BUFFER);
}

/* Remove the buffer, and what is left of it. The monitor is left and entered between the messages;
 * somebody else may go on with it meanwhile, or have ended it. */
static int sweep(dmonitor *monitor, struct header *left)
{
	int error;

	do {
		if ((error = sweep_some(monitor, left)) != EMSGSIZE)
			return error;
		if ((error = dmonitor_exit(monitor)) != 0 || (error = dmonitor_enter(monitor)) != 0)
			return error;
		if ((error = read_header(monitor, left)) != 0)
			return error == ENOENT ? 0 : error;
	} while (left->item_max_bytes == 0);
	return 0;
}

/* Remove what a discard that was cut short has left. */
static int sweep_leftovers(dmonitor *monitor)
{
	struct header left;
	const int error = read_header(monitor, &left);

	if (error != 0)
		return error == ENOENT ? 0 : error;
	return left.item_max_bytes == 0 ? sweep(monitor, &left) : 0;
}

static int storage_open(const struct storage_place *place, void **state)
{
	struct header header = { .capacity = place->capacity,
		                 .item_max_bytes = place->item_max_bytes };
	struct variables *variables;
	int error;

	if (place->capacity > storage_capacity_max(place->item_max_bytes))
		return ENOSPC;
	if ((variables = calloc(1, sizeof(*variables))) == NULL)
		return ENOMEM;
	variables->monitor = place->monitor;
	variables->header = header;
	if ((variables->slot = malloc(NUMBER_BYTES + place->item_max_bytes)) == NULL)
		error = ENOMEM;
	else if ((error = sweep_leftovers(place->monitor)) == 0 &&
	         (error = look(variables)) == ENOENT) {
		header.taken = dmonitor_latest_token(place->monitor);
		error = write_header(place->monitor, &header);
		/* A queue that is opened next must see the new buffer. */
		if (error == 0)
			error = dmonitor_write_if_async(place->monitor);
	}
	if (error != 0) {
		storage_close(variables);
		return error;
	}
	*state = variables;
	return 0;
}

/* Whether item ${number} is there: 0, ENOENT, or what is wrong. */
static int look_for(const struct variables *variables, uint64_t number)
{
	const unsigned char *item;
	size_t size_bytes;

	return find(variables, number, &item, &size_bytes);
}

/* Which item is to be put next, if those before *${put} are there: what is in the buffer follows
 * one another, and mostly few items have been added. So go on in steps that double, and
 * then halve what is left. */
static int find_more(const struct variables *variables, uint64_t *put)
{
	const uint64_t end = variables->header.taken + variables->header.capacity;
	const uint64_t begin = *put;
	uint64_t missing = end; /* none is there from it on */

	while (*put < missing) {
		const uint64_t more = *put - begin, left = missing - *put;
		const uint64_t step = missing < end ? left / 2 : more > 1 ? more - 1 : 0;
		const uint64_t next = *put + (step < left ? step : left - 1);
		const int error = look_for(variables, next);

		if (error == 0)
			*put = next + 1;
		else if (error == ENOENT)
			missing = next;
		else
			return error;
	}
	return 0;
}

/* See how many have been put by now; that there are ${enough} in the buffer is enough to know. */
static int find_put(struct variables *variables, size_t enough)
{
	const struct header *header = &variables->header;

	/* It may be another buffer of that name by now. */
	if (variables->put < header->taken || variables->put > header->taken + header->capacity)
		variables->put = header->taken;
	return variables->put - header->taken >= enough ? 0 : find_more(variables, &variables->put);
}

static int storage_length(void *state, size_t enough, size_t *length)
{
	struct variables *variables = state;
	int error = look(variables);

	/* Somebody has discarded it, and another one may have made one of that name. */
	if (error != 0)
		return error == EEXIST ? ENOENT : error;
	if ((error = find_put(variables, enough)) != 0)
		return error;
	*length = (size_t)(variables->put - variables->header.taken);
	return 0;
}

static int storage_put(void *state, const void *item, size_t size_bytes)
{
	struct variables *variables = state;
	const uint64_t number = variables->put;
	char name[SLOT_NAME_BYTES];

	pack(variables->slot, number);
	if (size_bytes > 0)
		memcpy(variables->slot + NUMBER_BYTES, item, size_bytes);
	name_slot_of(variables, number, name);
	return dmonitor_set(variables->monitor, name, variables->slot, NUMBER_BYTES + size_bytes);
}

static int storage_get(void *state, void *item, size_t room_bytes, size_t *size_bytes)
{
	struct variables *variables = state;
	const uint64_t number = variables->header.taken;
	struct header header = variables->header;
	const unsigned char *found;
	size_t found_bytes;
	char name[SLOT_NAME_BYTES];
	int error;

	if ((error = find(variables, number, &found, &found_bytes)) != 0)
		return error == ENOENT ? EPROTO : error;
	if (found_bytes > room_bytes)
		return EMSGSIZE;
	header.taken = number + 1;
	if ((error = write_header(variables->monitor, &header)) != 0)
		return error;
	if (found_bytes > 0)
		memcpy(item, found, found_bytes);
	*size_bytes = found_bytes;
	/* It is taken by now. But left there it would be told to whoever enters next and has not
	 * seen it, with all others like it. If that is little, it costs less than to tell that it
	 * is gone: its slot is written again soon. */
	if (variables->header.capacity > LEFT_BYTES_MAX / (SLOT_TOLD_BYTES + found_bytes)) {
		name_slot_of(variables, number, name);
		dmonitor_unset(variables->monitor, name);
	}
	return 0;
}

/* What somebody has begun to discard is discarded to the end. */
static int storage_discard(void *state)
{
	struct variables *variables = state;
	struct header left;
	int error = read_header(variables->monitor, &left);

	if (error == 0 && left.item_max_bytes != 0)
		error = look(variables);
	if (error != 0)
		return error == EEXIST ? ENOENT : error;
	return sweep(variables->monitor, &left);
}

static int storage_find(const struct storage_place *place)
{
	unsigned char peeked[3 * NUMBER_BYTES];
	const void *value = peeked;
	size_t size_bytes;
	const int error = place->monitor != NULL
	                      ? dmonitor_get(place->monitor, BUFFER, &value, &size_bytes)
	                      : dmonitor_peek_by_name(place->session, place->name, BUFFER, peeked,
	                                              sizeof(peeked), &size_bytes);

	/* A value of another size is not a header, and an item size of 0 marks a discarded buffer.
	 */
	if (error == 0 && (size_bytes != sizeof(peeked) ||
	                   unpack((const unsigned char *)value + NUMBER_BYTES) == 0))
		return ENOENT;
	return error;
}

const struct storage storage_variables = {
	.with_exit = true,
	.find = storage_find,
	.capacity_max = storage_capacity_max,
	.open = storage_open,
	.close = storage_close,
	.abandon = storage_close,
	.discard = storage_discard,
	.length = storage_length,
	.put = storage_put,
	.get = storage_get,
};
