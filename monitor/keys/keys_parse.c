/* keys_parse.c: parses the text of a key file. Every word outside a comment either takes effect or
 * causes an error. See keys.h. */
#include "keys.h"

#include <ctype.h>
#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/wire/wire.h"

static const char blanks[] = " \t\f\v", byte_order_mark[] = "\xef\xbb\xbf";
static const char *const rights[KEY_RIGHTS] = { "use=", "see=", "evict=", "put=" };

struct parser {
	const char *path;
	char *fault;
	struct keys *keys;
	char *text; /* a copy, which is cut into words */
	char *rest; /* the unparsed part of the current line */
	size_t line, line_begin, line_end;
	size_t word_end; /* offset just past the last word that was read */
};

__attribute__((format(printf, 2, 3))) static int refuse(const struct parser *parser,
                                                        const char *format, ...)
{
	size_t length = 0;
	va_list values;

	if (parser->path != NULL)
		length = (size_t)snprintf(parser->fault, KEY_FAULT_BYTES,
		                          "%.256s, line %zu: ", parser->path, parser->line);
	va_start(values, format);
	vsnprintf(parser->fault + length, KEY_FAULT_BYTES - length, format, values);
	va_end(values);
	return EINVAL;
}

static bool begins_with(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* The next word of the line, or "" at its end. */
static const char *next_word(struct parser *parser)
{
	char *word = parser->rest + strspn(parser->rest, blanks);
	char *end = word + strcspn(word, blanks);

	parser->word_end = (size_t)(end - parser->text);
	parser->rest = end + (*end != '\0');
	*end = '\0';
	return word;
}

static bool ends_line(const char *word)
{
	return word[0] == '\0' || word[0] == '#';
}

/* Reject invisible and space-like characters, which text pasted from a web page can contain. */
static int check_visible(const struct parser *parser, const char *word)
{
	for (const unsigned char *at = (const unsigned char *)word; *at != '\0'; at++) {
		unsigned code = *at < 0x80 ? *at : '?';

		if (at[0] == 0xc2 && (at[1] & 0xc0) == 0x80)
			code = at[1];
		else if ((at[0] & 0xf0) == 0xe0 && (at[1] & 0xc0) == 0x80 && (at[2] & 0xc0) == 0x80)
			code = (at[0] & 0x0fU) << 12 | (at[1] & 0x3fU) << 6 | (at[2] & 0x3fU);
		if (code < ' ' || (code >= 0x7f && code <= 0xa0) ||
		    (code >= 0x2000 && code <= 0x200b) || (code >= 0x2028 && code <= 0x202f) ||
		    code == 0x2060 || code == 0x3000 || code == 0xfeff)
			return refuse(
			    parser,
			    "invisible character U+%04X; delete it or replace it with a space",
			    code);
	}
	return 0;
}

/* Parse a CURVE key in Z85 (ZeroMQ RFC 32), which encodes each 32 bits as five base-85 digits. */
static int read_key(struct parser *parser, const char *kind, char key[KEY_TEXT_BYTES])
{
	static const char digits[] = "0123456789abcdefghijklmnopqrstuvwxyz"
	                             "ABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";
	const char *word = next_word(parser);
	const size_t length = strlen(word), valid = strspn(word, digits);
	uint64_t value = 0;

	if (check_visible(parser, word) != 0)
		return EINVAL;
	if (length != KEY_TEXT_BYTES - 1)
		return refuse(parser, "the %s key must be 40 characters long, not %zu%s", kind,
		              length, strpbrk(word, "\"'") != NULL ? "; remove the quotes" : "");
	if (valid != length)
		return refuse(parser,
		              "character %zu of the %s key is not valid Z85; copy the key again",
		              valid + 1, kind);
	for (size_t i = 0; i < length; i++) {
		value =
		    (i % 5 == 0 ? 0 : value * 85) + (uint64_t)(strchr(digits, word[i]) - digits);
		if (value > UINT32_MAX)
			return refuse(parser, "the %s key is not valid Z85; copy the key again",
			              kind);
	}
	if (key[0] != '\0' && strcmp(key, word) != 0)
		return refuse(parser, "an earlier line has a different %s key; remove one of them",
		              kind);
	memcpy(key, word, KEY_TEXT_BYTES);
	return 0;
}

/* Why a pattern in ${list} could never match a monitor's name, or NULL. */
static const char *patterns_fault(const char *list)
{
	const char *begin = list;
	bool in_brackets = false;

	for (const char *at = list;; at++) {
		if (*at == ',' || *at == '\0') {
			if (in_brackets)
				return "a [ is not closed before the next comma or space";
			if (at - begin >= KEY_PATTERN_BYTES)
				return "a pattern is longer than 255 characters";
			if (*at == '\0')
				return NULL;
			begin = at + 1;
		} else if (*at == '[' || *at == ']') {
			in_brackets = *at == '[';
		} else if (!in_brackets && strchr("*?\\", *at) == NULL &&
		           !dmonitor_name_valid((char[]){ *at, '\0' })) {
			return "a pattern can contain only A-Z a-z 0-9 . _ : / @ - and the "
			       "wildcards "
			       "* ? [...]; remove any quotes or braces, and put a space before a "
			       "comment";
		}
	}
}

/* Append ${list} to the comma-separated *${patterns}, as a line may repeat a permission. */
static int add_patterns(char **patterns, const char *list)
{
	const bool first = *patterns == NULL;
	const size_t length = first ? 0 : strlen(*patterns);
	char *all = realloc(*patterns, length + strlen(list) + 2);

	if (all == NULL)
		return ENOMEM;
	sprintf(all + length, "%s%s", first ? "" : ",", list);
	*patterns = all;
	return 0;
}

static int read_right(const struct parser *parser, struct key_client *client, const char *word)
{
	const char *cause = "expected use=PATTERN, put=PATTERN, see=PATTERN, evict=PATTERN or stop";

	if (check_visible(parser, word) != 0)
		return EINVAL;
	if (strcmp(word, "stop") == 0) {
		client->may_stop = true;
		return 0;
	}
	for (int i = 0; i < KEY_RIGHTS; i++)
		if (begins_with(word, rights[i]) &&
		    (cause = patterns_fault(word + strlen(rights[i]))) == NULL)
			return add_patterns(&client->patterns[i], word + strlen(rights[i]));
	return refuse(parser, "invalid permission \"%.64s\"; %s", word, cause);
}

/* Whether ${text} contains a permission, such as "use=". If one were mistaken for the client's
 * name, the client would silently get the defaults use=* and see=*. */
static bool contains_right(const char *text)
{
	for (int i = 0; i < KEY_RIGHTS; i++) {
		const char *found = strcasestr(text, rights[i]);

		if (found != NULL && (found == text || !isalnum((unsigned char)found[-1])))
			return true;
	}
	return false;
}

static bool begins_with_right(const char *text)
{
	for (int i = 0; i < KEY_RIGHTS; i++)
		if (begins_with(text + strspn(text, blanks), rights[i]))
			return true;
	return false;
}

/* Whether ${comment} has the word "stop", or the name of another permission and then "=" or ":". */
static bool mentions_right(const char *comment)
{
	for (const char *at = comment; *at != '\0'; at++) {
		size_t length = 0;

		while (isalnum((unsigned char)at[length]))
			length++;
		if (length == 0)
			continue;
		const char after = at[length + strspn(at + length, blanks)];
		const bool has_value = after == '=' || after == ':';

		if (length == strlen("stop") && strncasecmp(at, "stop", length) == 0)
			return true;
		for (int i = 0; i < KEY_RIGHTS && has_value; i++)
			if (length == strlen(rights[i]) - 1 &&
			    strncasecmp(at, rights[i], length) == 0)
				return true;
		at += length - 1;
	}
	return false;
}

/* Whether a client's ${name} seems to include a permission, through a missing name or space. */
static bool hides_right(const char *name)
{
	const char *comment = strpbrk(name, "#;");

	return strcmp(name, "stop") == 0 || strchr(name, '=') != NULL ||
	       (comment != NULL && mentions_right(comment));
}

static int read_name(struct parser *parser, struct key_client *client)
{
	const size_t max_length = (client->has_cert ? KEY_CERT_NAME_BYTES : KEY_NAME_BYTES) - 1;
	const char *name = next_word(parser);

	if (check_visible(parser, name) != 0)
		return EINVAL;
	if (name[0] == '\0' || strcmp(name, "#") == 0)
		return refuse(parser, "the name is missing");
	if (contains_right(name))
		return refuse(parser, "expected a name before the permission \"%.64s\"", name);
	if (strlen(name) > max_length)
		return refuse(parser, "the name \"%.64s\" is longer than %zu characters", name,
		              max_length);
	strcpy(client->name, name);
	return 0;
}

static int look_up(const struct parser *parser, struct key_client *client, const char *kind)
{
	const bool is_group = strcmp(kind, "group") == 0;
	const struct passwd *user = is_group ? NULL : getpwnam(client->name);
	const struct group *group = is_group ? getgrnam(client->name) : NULL;
	char *end;
	unsigned long long id = strtoull(client->name, &end, 10);

	if (user != NULL || group != NULL)
		id = user != NULL ? user->pw_uid : group->gr_gid;
	else if (!isdigit((unsigned char)client->name[0]) || *end != '\0' || id >= UINT32_MAX)
		return refuse(parser,
		              "no such user or group on this machine: \"%s\"; remove the line or "
		              "use a numeric ID",
		              client->name);
	snprintf(client->key, sizeof(client->key), "%s:%llu", kind, id);
	parser->keys->names_users = true;
	return 0;
}

static bool is_repetition(const struct key_client *one, const struct key_client *other)
{
	for (int i = 0; i < KEY_RIGHTS; i++)
		if (one->patterns[i] == NULL || other->patterns[i] == NULL
		        ? one->patterns[i] != other->patterns[i]
		        : strcmp(one->patterns[i], other->patterns[i]) != 0)
			return false;
	return one->may_stop == other->may_stop &&
	       (!one->has_key || strcmp(one->name, other->name) == 0);
}

/* Add ${client} to the hash table. Several lines for one key, user or group must agree. */
static int add_to_index(const struct parser *parser, struct key_client *client, const char *kind)
{
	const struct key_client *earlier = dmonitor_keys_find(parser->keys, client->key);

	if (earlier == NULL) {
		HASH_ADD_STR(parser->keys->by_key, key, client);
		return client->hh.tbl == NULL ? ENOMEM : 0;
	}
	if (is_repetition(earlier, client))
		return 0;
	return refuse(parser, "duplicate %s: line %zu already lists it for %s; merge the two lines",
	              client->has_key ? "client key" : kind, earlier->line, earlier->name);
}

static int read_client(struct parser *parser, const char *kind)
{
	struct key_client *client = calloc(1, sizeof(*client));
	const char *word = "";
	int result = 0;

	if (client == NULL)
		return ENOMEM;
	client->next = parser->keys->clients;
	parser->keys->clients = client;
	client->line = parser->line;
	client->at.begin = parser->line_begin;
	client->at.end = parser->line_end;
	client->has_key = strcmp(kind, "client") == 0;
	client->has_cert = strcmp(kind, "cert") == 0;
	if (client->has_key && (result = read_key(parser, kind, client->key)) == 0)
		client->at.key = parser->word_end - (KEY_TEXT_BYTES - 1);
	if (result == 0)
		result = read_name(parser, client);
	if (client->has_cert)
		dmonitor_keys_of_cert(client->name, strlen(client->name), client->key);
	else if (result == 0 && !client->has_key)
		result = look_up(parser, client, kind);
	client->at.name_end = client->at.rights_end = parser->word_end;
	while (result == 0 && !ends_line(word = next_word(parser))) {
		result = read_right(parser, client, word);
		client->is_limited = true;
		client->at.rights_end = parser->word_end;
	}
	if (result == 0 && !client->is_limited && word[0] == '#' &&
	    (contains_right(word) || (word[1] == '\0' && begins_with_right(parser->rest))))
		result = refuse(
		    parser, "without the permission in the comment, this line would grant "
		            "use=* and see=*; comment out the whole line, or list the permissions");
	/* Earlier releases accepted all other forms, so those get only a warning. */
	if (result == 0 && !client->is_limited)
		client->seems_limited = mentions_right(word) || mentions_right(parser->rest) ||
		                        (client->has_key && hides_right(client->name));
	for (int i = KEY_USE; i <= KEY_SEE && result == 0 && !client->is_limited; i++)
		result = add_patterns(&client->patterns[i], "*");
	if (word[0] == '\0' && parser->word_end == parser->line_end)
		parser->keys->unterminated = client;
	return result != 0 ? result : add_to_index(parser, client, kind);
}

static int read_line(struct parser *parser)
{
	const char *kind = next_word(parser);
	const bool is_secret = strcmp(kind, "secret") == 0;

	if (ends_line(kind))
		return 0;
	if (check_visible(parser, kind) != 0)
		return EINVAL;
	if (strcmp(kind, "client") == 0 || strcmp(kind, "cert") == 0 || strcmp(kind, "user") == 0 ||
	    strcmp(kind, "group") == 0)
		return read_client(parser, kind);
	if (!is_secret && strcmp(kind, "server") != 0)
		return refuse(
		    parser,
		    "the line must begin with secret, server, client, cert, user, group or #");
	if (read_key(parser, kind, is_secret ? parser->keys->secret : parser->keys->server) != 0)
		return EINVAL;
	if (!ends_line(next_word(parser)))
		return refuse(
		    parser,
		    "unexpected text after the %s key; start a new line, or a comment with #",
		    kind);
	return 0;
}

static bool is_utf16(const char *text, size_t size_bytes)
{
	return begins_with(text, "\xff\xfe") || begins_with(text, "\xfe\xff") ||
	       (size_bytes >= 2 && (text[0] == '\0') != (text[1] == '\0'));
}

/* Parse all lines, ended by LF, CRLF or CR. Any line may start with a byte order mark, because key
 * files may have been concatenated. */
static int read_lines(struct parser *parser, size_t size_bytes)
{
	int result = 0;

	if (is_utf16(parser->text, size_bytes))
		return refuse(parser, "the file is encoded as UTF-16 or UTF-32; save it as UTF-8");
	for (; result == 0 && parser->line_end < size_bytes; parser->line++) {
		char *line = parser->text + parser->line_end, *end;
		size_t ending;

		if (begins_with(line, byte_order_mark))
			line += strlen(byte_order_mark);
		end = line + strcspn(line, "\r\n");
		if (*end == '\0' && end != parser->text + size_bytes)
			return refuse(parser,
			              "NUL byte; the file is damaged or partly encoded as UTF-16");
		ending = begins_with(end, "\r\n") ? 2 : *end != '\0';
		*end = '\0';
		parser->line_begin = (size_t)(line - parser->text);
		parser->line_end = (size_t)(end - parser->text) + ending;
		parser->rest = line;
		result = read_line(parser);
	}
	return result;
}

int dmonitor_keys_parse(const char *text, size_t size_bytes, const char *path, struct keys *keys,
                        char fault[KEY_FAULT_BYTES])
{
	struct parser parser = { .path = path,
		                 .fault = fault,
		                 .keys = keys,
		                 .text = malloc(size_bytes + 1),
		                 .line = 1 };
	int result = ENOMEM;

	*keys = (struct keys){ .clients = NULL };
	if (parser.text != NULL) {
		memcpy(parser.text, text, size_bytes + 1);
		result = read_lines(&parser, size_bytes);
	}
	if (result == ENOMEM)
		snprintf(fault, KEY_FAULT_BYTES, "out of memory while reading a key file");
	if (result != 0)
		dmonitor_keys_fini(keys);
	free(parser.text);
	return result;
}
