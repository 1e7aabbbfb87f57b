/* secret.c: finds and masks credentials in text. */
#include "secret.h"

#include <ctype.h>
#include <string.h>
#include <unistd.h>

enum { MASK_BYTES = 3, VALUE_BYTES_MIN = 4 }; /* shorter secrets would match ordinary text */

bool dmonitor_secret_name(const char *name, size_t length)
{
	static const char *const words[] = { "PASSWORD", "PASSWD", "PASSPHRASE", "PASS", "_PWD",
		                             "SECRET",   "TOKEN",  "AUTH",       "KEY",  NULL };
	if (strncasecmp(name, "routing_key", strlen("routing_key")) == 0)
		return false;
	/* A word counts only where no letter follows, unlike in "keyspace" or "author". */
	for (size_t end = 1; end <= length; end++)
		for (const char *const *word = words; *word != NULL; word++)
			if (strlen(*word) <= end &&
			    (end == length || !isalpha((unsigned char)name[end])) &&
			    strncasecmp(name + end - strlen(*word), *word, strlen(*word)) == 0)
				return true;
	return false;
}

/* Return the length of USER:PASSWORD in ${authority}, the text after a URL's "//", or 0. The search
 * for the '@' normally stops at '/', '?' or a space. A password may contain those, as in
 * "bob:a/b@host", so search further if the text after the ':' does not look like a port. */
static size_t userinfo_bytes(const char *authority, bool is_path)
{
	const char *end = authority + strcspn(authority, "[:@/ "), *next = strstr(authority, "://");
	const size_t digits = *end == ':' ? strspn(end + 1, "0123456789") : 0;
	const bool password =
	    *end == ':' && (digits == 0 || isalpha((unsigned char)end[1 + digits]));
	size_t length = password ? strlen(authority) : strcspn(authority, "/? ");
	if (is_path && (*end != ':' || *authority == '@'))
		return 0;
	if (next != NULL && (size_t)(next - authority) < length)
		length = (size_t)(next - authority);
	const char *sign = memrchr(authority, '@', length);
	return sign != NULL ? (size_t)(sign - authority) : 0;
}

/* The length of the URL credentials that start at ${at}, a position in ${text}; 0 if none do. */
static size_t credentials_bytes(const char *text, const char *at)
{
	const char *name = at - (at > text && at[-1] == '=');
	if (at - text >= 2 && at[-1] == '/' && (at[-2] == '/' || at[-2] == ':') && *at != '/' &&
	    (at - text == 2 || at[-3] != '/'))
		return userinfo_bytes(at, at - text >= 6 && strncmp(at - 6, "ipc:", 4) == 0);
	while (name < at && name > text && strchr("?&= ", name[-1]) == NULL)
		name--;
	/* key= is normally a secret, but in a TLS endpoint it is only a file name. Also accept
	 * "ipc://" or "cert=" as a sign of such an endpoint, whose scheme may be mistyped. */
	if (at - name == 4 && strncmp(name, "key=", 4) == 0 &&
	    (memmem(text, (size_t)(name - text), "tls+tcp://", 10) != NULL ||
	     memmem(text, (size_t)(name - text), "ipc://", 6) != NULL ||
	     strstr(text, "cert=") != NULL))
		return 0;
	const bool secret =
	    name < at && name > text &&
	    (strchr("?&", name[-1]) != NULL || strncasecmp(name, "passw", 5) == 0) &&
	    dmonitor_secret_name(name, (size_t)(at - 1 - name));
	return secret ? strcspn(at, "& ") : 0;
}

bool dmonitor_secret_in_url(const char *text)
{
	for (const char *at = strstr(text, ":/"); at != NULL && *at != '\0'; at++)
		if (credentials_bytes(text, at) > 0)
			return true;
	return false;
}

bool dmonitor_secret_in_endpoint(const char *text)
{
	const bool has_path = strstr(text, "ipc://") != NULL || strstr(text, "?keys=") != NULL ||
	                      (strstr(text, "tls+tcp://") != NULL && strchr(text, '?') != NULL);
	return dmonitor_secret_in_url(text) || (!has_path && strchr(text, '@') != NULL);
}

/* If the text at ${at} starts with the value of a secret environment variable, such as PGPASSWORD,
 * return the longest match's length; else 0. A value cut off by the text's end also matches. */
static size_t value_bytes(const char *at)
{
	size_t longest = 0;
	for (char **entry = environ; entry != NULL && *entry != NULL; entry++) {
		const char *sign = strchr(*entry, '=');
		const size_t length = sign != NULL ? strnlen(at, strlen(sign + 1)) : 0;
		if (length >= VALUE_BYTES_MIN && length > longest &&
		    memcmp(at, sign + 1, length) == 0 &&
		    dmonitor_secret_name(*entry, (size_t)(sign - *entry)))
			longest = length;
	}
	return longest;
}

void dmonitor_secret_scrub(char *text)
{
	for (char *at = text; *at != '\0'; at++) {
		const size_t in_url = credentials_bytes(text, at), value = value_bytes(at);
		const size_t length = in_url > value ? in_url : value;
		const size_t mask = length < MASK_BYTES ? length : MASK_BYTES;
		if (length == 0)
			continue;
		memmove(at + mask, at + length, strlen(at + length) + 1);
		memset(at, '*', mask);
	}
}
