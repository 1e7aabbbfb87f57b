/* etcd_environment.c: see etcd_environment.h. */
#include "etcd_environment.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "monitor/base/sentence.h"
#include "etcd_http.h"

static bool names_a_file(const char *name)
{
	return strcmp(name, "ETCDCTL_CACERT") == 0 || strcmp(name, "ETCDCTL_CERT") == 0 ||
	       strcmp(name, "ETCDCTL_KEY") == 0;
}

/* Whether each of the ${endpoints}, without its scheme, occurs in ${members}. */
static bool are_members(const char *endpoints, const char *members)
{
	while (*endpoints != '\0') {
		const size_t length = strcspn(endpoints, ",/");
		const bool is_scheme = strncmp(endpoints + length, "//", 2) == 0;

		if (!is_scheme && memmem(members, strlen(members), endpoints, length) == NULL)
			return false;
		endpoints += length + strspn(endpoints + length, ",/");
	}
	return true;
}

/* NULL: the variable takes effect. */
static const char *why_ignored(const char *name, const char *value, const char *members,
                               bool encrypted)
{
	const char *user = etcd_variable("ETCDCTL_USER");

	if (strcmp(name, "ETCDCTL_KEY") == 0 && etcd_variable("ETCDCTL_CERT") == NULL)
		return "ETCDCTL_CERT is not set";
	if (names_a_file(name))
		return encrypted ? NULL : "etcd:// does not use TLS; use etcds://";
	if (strcmp(name, "ETCDCTL_PASSWORD") == 0 && user == NULL)
		return "ETCDCTL_USER is not set";
	if (strcmp(name, "ETCDCTL_PASSWORD") == 0)
		return strchr(user, ':') == NULL ? NULL : "ETCDCTL_USER includes a password";
	if (strcmp(name, "ETCDCTL_ENDPOINTS") == 0)
		return are_members(value, members) ? NULL : "--journal lists the etcd members";
	if (strcmp(name, "ETCDCTL_USER") == 0 ||
	    (strcmp(name, "ETCDCTL_API") == 0 && strcmp(value, "3") == 0))
		return NULL;
	return "monitor_server does not support it";
}

int etcd_environment_check(const char *members, bool encrypted, char *sentence)
{
	for (char **entry = environ; *entry != NULL; entry++) {
		const char *value, *reason;
		char name[128];

		snprintf(name, sizeof(name), "%.*s", (int)strcspn(*entry, "="), *entry);
		value = etcd_variable(name);
		if (strncmp(name, "ETCDCTL_", 8) != 0 || value == NULL)
			continue;
		reason = why_ignored(name, value, members, encrypted);
		if (reason != NULL)
			fprintf(stderr, "monitor_server: warning: %s is ignored because %s\n", name,
			        reason);
		else if (names_a_file(name) && access(value, R_OK) != 0)
			return server_say(sentence, EACCES, "cannot read %s file %s: %s", name,
			                  value, strerror(errno));
	}
	return 0;
}
