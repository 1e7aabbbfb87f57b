/* server_key.c: see server_key.h. The library's own parser reads the endpoints. */
#include "server_key.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "../../monitor/wire/endpoint.h"
#include "../base/sentence.h"
#include "../engines/engine.h"

static bool copy_list(const char *list, char copy[SERVER_KEY_LINKED_BYTES])
{
	return snprintf(copy, SERVER_KEY_LINKED_BYTES, "%s", list) < SERVER_KEY_LINKED_BYTES;
}

const char *server_key_fault(const char *list)
{
	char copy[SERVER_KEY_LINKED_BYTES];
	if (!copy_list(list, copy))
		return "the endpoint is too long";
	for (char *rest = copy; rest != NULL;) {
		struct endpoint endpoint;
		char *one = endpoint_cut(&rest);
		(void)endpoint_cut_keys(one);
		const char *fault = endpoint_read(one, false, &endpoint);
		if (fault == NULL && strpbrk(endpoint.host, ", ") != NULL)
			fault =
			    "separate the endpoints of a failover list by commas without spaces";
		if (fault != NULL)
			return fault;
	}
	return NULL;
}

int64_t server_key_link(const char *endpoint)
{
	return endpoint_is_encrypted(endpoint)          ? LINK_CURVE
	       : endpoint_over_zeromq(endpoint) != NULL ? LINK_ZEROMQ
	                                                : LINK_PLAIN;
}

const char *server_key_bare(const char *endpoint)
{
	const char *bare = endpoint_over_zeromq(endpoint);
	return bare != NULL ? bare : endpoint;
}

/* The link of one endpoint if the scenario asks for ${link}; a prefix overrides the default. */
static int64_t link_in_effect(const char *endpoint, int64_t link)
{
	const int64_t prefixed = server_key_link(endpoint);
	return prefixed == LINK_PLAIN && link == LINK_ZEROMQ ? LINK_ZEROMQ : prefixed;
}

int server_key_check(const struct factors *factors, char wrong[KEYS_SENTENCE_BYTES])
{
	const struct engine *engine = engine_of(factors->engine);
	char copy[SERVER_KEY_LINKED_BYTES];
	char *rest = copy;
	if (!engine->needs_server || strcmp(factors->server, KEYS_SPAWN) == 0)
		return 0;
	(void)copy_list(factors->server, copy);
	const char *first = endpoint_cut(&rest);
	if (!(engine->traits & ENGINE_LINKS) &&
	    (server_key_link(first) != LINK_PLAIN || rest != NULL))
		return sentence(wrong, KEYS_SENTENCE_BYTES,
		                "server = %s: the engine %s needs a single endpoint without a link "
		                "prefix, such as tcp://HOST:PORT",
		                factors->server, engine->name);
	if (!(engine->traits & ENGINE_LINKS))
		return 0;
	const int64_t link = link_in_effect(first, factors->link);
	if (factors->link != LINK_PLAIN && link != factors->link)
		return sentence(wrong, KEYS_SENTENCE_BYTES,
		                "server = %s contradicts link = %s; an encrypted server needs an "
		                "endpoint of the form curve+tcp://HOST:PORT, and no other link",
		                factors->server, factors->link == LINK_CURVE ? "curve" : "zeromq");
	while (rest != NULL) {
		if (link_in_effect(endpoint_cut(&rest), factors->link) != link)
			return sentence(
			    wrong, KEYS_SENTENCE_BYTES,
			    "server = %s mixes links, but the results can name only one; "
			    "give all endpoints the same prefix",
			    factors->server);
	}
	return 0;
}

void server_key_settle(struct factors *factors)
{
	if (strcmp(factors->server, KEYS_SPAWN) == 0)
		return;
	factors->link = link_in_effect(factors->server, factors->link);
	factors->transport =
	    server_key_bare(factors->server)[0] == 'i' ? TRANSPORT_IPC : TRANSPORT_TCP;
}

int server_key_with_link(const char *list, int64_t link, char linked[SERVER_KEY_LINKED_BYTES])
{
	const char *prefix = link == LINK_CURVE ? "curve+" : link == LINK_ZEROMQ ? "zeromq+" : "";
	char copy[SERVER_KEY_LINKED_BYTES];
	size_t used = 0;
	if (!copy_list(list, copy))
		return ENAMETOOLONG;
	for (char *rest = copy; rest != NULL;) {
		const char *one = endpoint_cut(&rest);
		if (endpoint_is_encrypted(one) != (link == LINK_CURVE))
			return EINVAL;
		used += (size_t)snprintf(linked + used, SERVER_KEY_LINKED_BYTES - used, "%s%s%s",
		                         prefix, server_key_bare(one), rest != NULL ? "," : "");
		if (used >= SERVER_KEY_LINKED_BYTES)
			return ENAMETOOLONG;
	}
	return 0;
}
