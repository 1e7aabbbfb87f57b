/* etcd_http.c: see etcd_http.h. */
#include "etcd_http.h"

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <curl/curl.h>

enum { PLACE_BYTES = 512, CONNECT_MS = 5000, FAULT_BYTES = 1024 };

struct etcd_http {
	CURL *curl;
	struct curl_slist *headers;
	char place[PLACE_BYTES]; /* http://HOST:PORT */
	const char *user;        /* NULL: etcd does not ask who we are */
	bool signed_in;
	char *text; /* of the last answer */
	size_t length;
	size_t room;
	bool sent; /* the present request */
	char fault[FAULT_BYTES];
};

static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

void etcd_encode(const void *bytes, size_t size_bytes, char *text)
{
	const unsigned char *from = bytes;
	for (size_t i = 0; i < size_bytes; i += 3) {
		size_t left = size_bytes - i;
		unsigned word = (unsigned)from[i] << 16 |
		                (left > 1 ? (unsigned)from[i + 1] << 8 : 0) |
		                (left > 2 ? from[i + 2] : 0U);
		*text++ = digits[word >> 18];
		*text++ = digits[word >> 12 & 63];
		*text++ = left > 1 ? digits[word >> 6 & 63] : '=';
		*text++ = left > 2 ? digits[word & 63] : '=';
	}
	*text = '\0';
}

int etcd_decode(const char *text, void *bytes, size_t room_bytes, size_t *size_bytes)
{
	static unsigned char values[256]; /* one more than the digit's, so that 0 is none */
	if (values['B'] == 0)
		for (unsigned char i = 0; i < 64; i++)
			values[(unsigned char)digits[i]] = (unsigned char)(i + 1);
	unsigned char *to = bytes;
	size_t length = strcspn(text, "=");
	size_t size = length * 3 / 4;
	if (size > room_bytes)
		return EMSGSIZE;
	unsigned word = 0;
	for (size_t i = 0; i < length; i++) {
		unsigned value = values[(unsigned char)text[i]];
		if (value == 0)
			return EPROTO;
		word = word << 6 | (value - 1);
		if (i % 4 != 0)
			*to++ = (unsigned char)(word >> (6 - i % 4 * 2));
	}
	*size_bytes = size;
	return 0;
}

int64_t etcd_number(const cJSON *object, const char *name)
{
	const char *text = cJSON_GetStringValue(cJSON_GetObjectItem(object, name));
	return text != NULL ? strtoll(text, NULL, 10) : 0;
}

static size_t take(char *bytes, size_t one, size_t count, void *context)
{
	struct etcd_http *http = context;
	size_t needed = http->length + count + 1;
	if (needed > http->room) {
		char *text = realloc(http->text, 2 * needed);
		if (text == NULL)
			return 0;
		http->text = text;
		http->room = 2 * needed;
	}
	memcpy(http->text + http->length, bytes, count);
	http->length += count;
	http->text[http->length] = '\0';
	return one * count;
}

/* Where a kept connection ends before the answer, libcurl sends the request anew, which etcd may
 * have done already: an item would be put twice, and a worker wait for its own key. */
static int send_once(void *context, char *to, char *from, int to_port, int from_port)
{
	struct etcd_http *http = context;
	(void)to, (void)from, (void)to_port, (void)from_port;
	if (http->sent)
		return CURL_PREREQFUNC_ABORT;
	http->sent = true;
	return CURL_PREREQFUNC_OK;
}

/* Let requests have ${token} from now on, or none with NULL: 0, ENOMEM. */
static int set_token(struct etcd_http *http, const char *token)
{
	char *header;

	curl_slist_free_all(http->headers);
	/* Without it, large requests wait for a 100 Continue. */
	http->headers = curl_slist_append(NULL, "Expect:");
	http->signed_in = false;
	curl_easy_setopt(http->curl, CURLOPT_HTTPHEADER, http->headers);
	if (http->headers == NULL)
		return ENOMEM;
	if (token == NULL)
		return 0;
	if (asprintf(&header, "Authorization: %s", token) < 0)
		return ENOMEM;
	http->signed_in = curl_slist_append(http->headers, header) != NULL;
	free(header);
	return http->signed_in ? 0 : ENOMEM;
}

int etcd_http_open(const char *endpoint, int64_t answer_ms, struct etcd_http **http)
{
	struct etcd_http *opened = calloc(1, sizeof(*opened));

	if (opened == NULL)
		return ENOMEM;
	opened->curl = curl_easy_init();
	if (opened->curl == NULL || set_token(opened, NULL) != 0) {
		etcd_http_close(opened);
		return ENOMEM;
	}
	snprintf(opened->place, sizeof(opened->place), "%s%s",
	         strncmp(endpoint, "https://", 8) == 0 ? "https://" : "http://",
	         strstr(endpoint, "://") == NULL ? endpoint : strstr(endpoint, "://") + 3);
	opened->user = getenv("ETCDCTL_USER");
	curl_easy_setopt(opened->curl, CURLOPT_CAINFO, getenv("ETCDCTL_CACERT"));
	curl_easy_setopt(opened->curl, CURLOPT_SSLCERT, getenv("ETCDCTL_CERT"));
	curl_easy_setopt(opened->curl, CURLOPT_SSLKEY, getenv("ETCDCTL_KEY"));
	curl_easy_setopt(opened->curl, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(opened->curl, CURLOPT_PROXY, "");
	curl_easy_setopt(opened->curl, CURLOPT_TCP_NODELAY, 1L);
	curl_easy_setopt(opened->curl, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
	curl_easy_setopt(opened->curl, CURLOPT_TIMEOUT_MS, (long)answer_ms);
	curl_easy_setopt(opened->curl, CURLOPT_WRITEFUNCTION, take);
	curl_easy_setopt(opened->curl, CURLOPT_WRITEDATA, opened);
	curl_easy_setopt(opened->curl, CURLOPT_PREREQFUNCTION, send_once);
	curl_easy_setopt(opened->curl, CURLOPT_PREREQDATA, opened);
	*http = opened;
	return 0;
}

void etcd_http_close(struct etcd_http *http)
{
	if (http == NULL)
		return;
	if (http->curl != NULL)
		curl_easy_cleanup(http->curl);
	curl_slist_free_all(http->headers);
	free(http->text);
	free(http);
}

static int fetch(struct etcd_http *http, const char *path)
{
	char url[2 * PLACE_BYTES];
	CURLcode code;

	http->length = 0;
	http->sent = false;
	snprintf(url, sizeof(url), "%s/%s", http->place, path);
	curl_easy_setopt(http->curl, CURLOPT_URL, url);
	code = curl_easy_perform(http->curl);
	snprintf(http->fault, sizeof(http->fault), "%s: %s", http->place, curl_easy_strerror(code));
	switch (code) {
	case CURLE_OK:
		return http->length > 0 ? 0 : EPROTO;
	case CURLE_COULDNT_RESOLVE_HOST:
		return EHOSTUNREACH;
	case CURLE_COULDNT_CONNECT:
		return ECONNREFUSED;
	case CURLE_OPERATION_TIMEDOUT:
		return ETIMEDOUT;
	case CURLE_OUT_OF_MEMORY:
		return ENOMEM;
	default:
		return ECONNABORTED;
	}
}

int etcd_http_get(struct etcd_http *http, const char *path, const char **text)
{
	int result;

	curl_easy_setopt(http->curl, CURLOPT_HTTPGET, 1L);
	result = fetch(http, path);
	*text = http->text;
	return result;
}

int etcd_refusal(int code)
{
	switch (code) {
	case 0:
		return 0;
	case 3:
		return EINVAL;
	case 4: /* its members do not answer each other */
		return ETIMEDOUT;
	case 5: /* not found: only leases are looked for by name */
		return ESTALE;
	case 8: /* its own limit (--quota-backend-bytes), whatever the disk has left */
		return EDQUOT;
	case 9: /* it lets everybody in */
		return ENOTSUP;
	case 7:
	case 16: /* also where we have been let in, and that is over */
		return EACCES;
	case 14:
		return ECONNABORTED;
	default:
		return EPROTO;
	}
}

/* A stream, as the renewals of a lease are one, has its refusal inside "error". */
static int read_refusal(struct etcd_http *http, const cJSON *answer)
{
	const cJSON *inner = cJSON_GetObjectItem(answer, "error");
	const cJSON *refusal = cJSON_IsObject(inner) ? inner : answer;
	const cJSON *code = cJSON_GetObjectItem(
	    refusal, cJSON_HasObjectItem(refusal, "code") ? "code" : "grpc_code");
	const char *message = cJSON_GetStringValue(cJSON_GetObjectItem(refusal, "message"));

	snprintf(http->fault, sizeof(http->fault), "%s: %s", http->place,
	         message == NULL ? "the response is not a valid etcd response" : message);
	return code == NULL || code->valueint == 0 ? EPROTO : etcd_refusal(code->valueint);
}

static int ask(struct etcd_http *http, const char *path, const char *request, cJSON **answer)
{
	char versioned[64];
	cJSON *parsed;
	int result;

	snprintf(versioned, sizeof(versioned), "v3/%s", path);
	curl_easy_setopt(http->curl, CURLOPT_POSTFIELDSIZE, (long)strlen(request));
	curl_easy_setopt(http->curl, CURLOPT_POSTFIELDS, request);
	result = fetch(http, versioned);
	if (result != 0)
		return result;
	parsed = cJSON_Parse(http->text);
	/* Since etcd 3.6 a refusal has only a code. */
	if (parsed != NULL && !cJSON_HasObjectItem(parsed, "error") &&
	    !cJSON_HasObjectItem(parsed, "code")) {
		*answer = parsed;
		return 0;
	}
	result = read_refusal(http, parsed);
	cJSON_Delete(parsed);
	return result;
}

/* Say who we are, from now on with each request. */
static int sign_in(struct etcd_http *http)
{
	const size_t length = strcspn(http->user, ":");
	char name[PLACE_BYTES];
	cJSON *who = cJSON_CreateObject(), *answer;
	char *request;
	int result = ENOMEM;

	snprintf(name, sizeof(name), "%.*s", (int)length, http->user);
	cJSON_AddStringToObject(who, "name", name);
	cJSON_AddStringToObject(who, "password", http->user + length + (http->user[length] == ':'));
	request = cJSON_PrintUnformatted(who);
	cJSON_Delete(who);
	/* etcd refuses even the right password beside a token that it has forgotten. */
	if (request != NULL && set_token(http, NULL) == 0)
		result = ask(http, "auth/authenticate", request, &answer);
	free(request);
	if (result != 0)
		return result;
	result = set_token(http, cJSON_GetStringValue(cJSON_GetObjectItem(answer, "token")));
	cJSON_Delete(answer);
	return result;
}

int etcd_http_ask(struct etcd_http *http, const char *path, const char *request, cJSON **answer)
{
	int result = http->user != NULL && !http->signed_in ? sign_in(http) : 0;

	if (result == ENOTSUP)
		http->user = NULL;
	if (result == 0 || result == ENOTSUP)
		result = ask(http, path, request, answer);
	/* After some minutes it wants to be told again. */
	if (result == EACCES && http->signed_in) {
		result = sign_in(http);
		if (result == 0)
			result = ask(http, path, request, answer);
	}
	return result;
}

const char *etcd_http_fault(const struct etcd_http *http)
{
	return http->fault;
}
