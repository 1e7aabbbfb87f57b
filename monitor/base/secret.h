/* secret.h: keeps passwords out of messages and result files. */
#ifndef DMONITOR_SECRET_H
#define DMONITOR_SECRET_H

#include <stddef.h>

/* The end of the error message for a setting with credentials. Precede it with the name only. */
#define SECRET_REFUSAL                                                                             \
	"must not contain a user name or password; set those of another system in its "            \
	"environment variables, such as ETCDCTL_USER, PGUSER and PGPASSWORD, or REDISCLI_AUTH"

/* Whether the first ${length} bytes of ${name}, a variable or an option, suggest a secret. */
bool dmonitor_secret_name(const char *name, size_t length);

/* Whether ${text} has a URL with credentials: //USER:PASSWORD@, //TOKEN@ or ?password=. */
bool dmonitor_secret_in_url(const char *text);

/* Whether the endpoint ${text} contains credentials, even if its scheme is missing. */
bool dmonitor_secret_in_endpoint(const char *text);

/* Replace with asterisks the credentials of URLs, and the values of the environment variables
 * that have a secret name. The text never grows. */
void dmonitor_secret_scrub(char *text);

#endif
