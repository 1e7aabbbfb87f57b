/* etcd_http.c: an HTTP client for etcd's JSON gateway, based on libcurl. */
#include "etcd_http.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <curl/curl.h>

#include "monitor/base/clock.h"
#include "monitor/base/secret.h"
#include "monitor/tls/tls.h"
#include "etcd_login.h"

enum { PLACE_BYTES = 512, CONNECT_MS = 5000, POLL_MS = 20, FAULT_BYTES = 1024 };

/* A login gets extra time, because etcd checks passwords with bcrypt. */
#define LOGIN_NS (3 * DMONITOR_NS_PER_S)

struct etcd_http {
	CURL *curl;
	CURLM *multi;
	struct dmonitor_tls_context *tls; /* NULL: libcurl loads the certificate files itself */
	/* which certificates this request's TLS handshake used, or NULL */
	const void *tls_version;
	char place[PLACE_BYTES]; /* http://HOST:PORT */
	struct etcd_login own_login, *login;
	etcd_wait_function *wait;
	void *context;
	char error[CURL_ERROR_SIZE];
	char *text; /* body of the last response */
	size_t length;
	size_t room, max_bytes;
	bool sent; /* the current request has been sent once */
	char fault[FAULT_BYTES];
	const char *remedy;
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
	static unsigned char values[256]; /* each digit's value plus 1; 0: not a digit */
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
	if (http->max_bytes != 0 && needed > http->max_bytes)
		return 0;
	if (needed > http->room || http->length == 0) {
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

/* If a reused connection closes before the response, libcurl resends the request. Prevent that,
 * because etcd may have executed it already. */
static int send_once(void *context, char *to, char *from, int to_port, int from_port)
{
	struct etcd_http *http = context;
	(void)to, (void)from, (void)to_port, (void)from_port;
	if (http->sent)
		return CURL_PREREQFUNC_ABORT;
	http->sent = true;
	return CURL_PREREQFUNC_OK;
}

/* Limit the unsent data in ${socket}, so that libcurl's upload counter shows the real progress. */
static int limit_unsent(void *context, curl_socket_t socket, curlsocktype purpose)
{
	const int unsent_bytes = 64 * 1024;

	(void)context, (void)purpose;
	setsockopt(socket, IPPROTO_TCP, TCP_NOTSENT_LOWAT, &unsent_bytes, sizeof(unsent_bytes));
	return CURL_SOCKOPT_OK;
}

const char *etcd_variable(const char *name)
{
	const char *value = getenv(name);

	return value == NULL || value[0] == '\0' ? NULL : value;
}

static CURLcode apply_certificates(CURL *curl, void *ssl_ctx, void *context)
{
	struct etcd_http *http = context;
	const char *at = strrchr(http->place, '@');
	const char *from = at != NULL ? at + 1 : http->place + strlen("https://");
	const bool ipv6 = from[0] == '[';
	char host[PLACE_BYTES];

	(void)curl;
	snprintf(host, sizeof(host), "%.*s", (int)strcspn(from + ipv6, ipv6 ? "]" : ":/"),
	         from + ipv6);
	http->tls_version = dmonitor_tls_context_apply(http->tls, ssl_ctx, host);
	return http->tls_version != NULL ? CURLE_OK : CURLE_SSL_CERTPROBLEM;
}

/* Configure TLS from the ETCDCTL_* variables. Prefer our own TLS context, which reloads renewed
 * certificates and checks the host name. If it cannot load the files, libcurl reports why. */
static void set_certificates(struct etcd_http *http)
{
	const char *cert = etcd_variable("ETCDCTL_CERT"), *key = etcd_variable("ETCDCTL_KEY");
	const char *paths[TLS_FILES] = { etcd_variable("ETCDCTL_CACERT"), cert,
		                         cert != NULL && key != NULL ? key : cert };
	const char *const none[TLS_FILES] = { NULL }, *const *for_curl = paths;
	char fault[KEY_FAULT_BYTES];
	CURL *curl = http->curl;

	if (dmonitor_tls_is_library(curl_version_info(CURLVERSION_NOW)->ssl_version)) {
		if (dmonitor_tls_context_of(paths, TLS_CURL, &http->tls, fault) == 0)
			for_curl = none;
		else
			dmonitor_tls_context_of(none, TLS_CURL, &http->tls, fault);
	}
	if (http->tls != NULL) {
		curl_easy_setopt(curl, CURLOPT_SSL_CTX_FUNCTION, apply_certificates);
		curl_easy_setopt(curl, CURLOPT_SSL_CTX_DATA, http);
	}
#if CURL_AT_LEAST_VERSION(7, 87, 0)
	curl_easy_setopt(curl, CURLOPT_CA_CACHE_TIMEOUT, 0L); /* the CA file may be replaced */
#endif
	curl_easy_setopt(curl, CURLOPT_SSL_SESSIONID_CACHE, 0L);
	curl_easy_setopt(curl, CURLOPT_KEYPASSWD, ""); /* never prompt for a passphrase */
	if (paths[TLS_CA] != NULL) {
		curl_easy_setopt(curl, CURLOPT_CAINFO, for_curl[TLS_CA]);
		curl_easy_setopt(curl, CURLOPT_CAPATH, NULL);
	} else if (etcd_variable("SSL_CERT_FILE") != NULL) {
		curl_easy_setopt(curl, CURLOPT_CAINFO, etcd_variable("SSL_CERT_FILE"));
	}
	curl_easy_setopt(curl, CURLOPT_SSLCERT, for_curl[TLS_CERT]);
	curl_easy_setopt(curl, CURLOPT_SSLKEY, for_curl[TLS_KEY]);
}

int etcd_http_open(const char *endpoint, struct etcd_http **http)
{
	struct etcd_http *opened = calloc(1, sizeof(*opened));

	if (opened == NULL)
		return ENOMEM;
	opened->curl = curl_easy_init();
	opened->multi = curl_multi_init();
	if (opened->curl == NULL || opened->multi == NULL) {
		etcd_http_close(opened);
		return ENOMEM;
	}
	snprintf(opened->place, sizeof(opened->place), "%s%s",
	         strncmp(endpoint, "https://", 8) == 0 ? "https://" : "http://",
	         strstr(endpoint, "://") == NULL ? endpoint : strstr(endpoint, "://") + 3);
	opened->login = &opened->own_login;
	if (strncmp(endpoint, "https://", 8) == 0)
		set_certificates(opened);
	/* HTTP/2 would reuse a connection on which a request has timed out. */
	curl_easy_setopt(opened->curl, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
	curl_easy_setopt(opened->curl, CURLOPT_ERRORBUFFER, opened->error);
	curl_easy_setopt(opened->curl, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(opened->curl, CURLOPT_PROXY, "");
	curl_easy_setopt(opened->curl, CURLOPT_TCP_NODELAY, 1L);
	curl_easy_setopt(opened->curl, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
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
	curl_easy_cleanup(http->curl);
	curl_multi_cleanup(http->multi);
	dmonitor_tls_context_close(&http->tls);
	free(http->own_login.header);
	free(http->text);
	free(http);
}

void etcd_http_join(struct etcd_http *http, struct etcd_http *first, etcd_wait_function *wait,
                    void *context)
{
	http->login = first->login;
	http->wait = wait;
	http->context = context;
	curl_easy_setopt(http->curl, CURLOPT_SOCKOPTFUNCTION, limit_unsent);
}

void etcd_http_limit(struct etcd_http *http, size_t max_bytes)
{
	http->max_bytes = max_bytes;
}

bool etcd_http_user_is_ignored(const struct etcd_http *http)
{
	return http->login->disabled;
}

const char *etcd_http_tls_warning(const struct etcd_http *http)
{
	return http->tls == NULL ? "" : dmonitor_tls_context_status(http->tls).misplaced;
}

static CURLcode transfer(struct etcd_http *http)
{
	curl_off_t moved_bytes = -1, sent_bytes;
	int64_t progress_ns = 0;
	const CURLMsg *done;
	int count;

	while (curl_multi_perform(http->multi, &count) == CURLM_OK && count > 0) {
		const int64_t now_ns = dmonitor_clock_now_ns();

		curl_easy_getinfo(http->curl, CURLINFO_SIZE_UPLOAD_T, &sent_bytes);
		if (sent_bytes + (curl_off_t)http->length != moved_bytes)
			progress_ns = now_ns + (http->login->signer == http ? LOGIN_NS : 0);
		moved_bytes = sent_bytes + (curl_off_t)http->length;
		if (http->wait != NULL && !http->wait(http->context, now_ns - progress_ns))
			return CURLE_OPERATION_TIMEDOUT;
		curl_multi_poll(http->multi, NULL, 0, http->wait != NULL ? POLL_MS : CONNECT_MS,
		                NULL);
	}
	done = curl_multi_info_read(http->multi, &count);
	return done == NULL ? CURLE_OUT_OF_MEMORY : done->data.result;
}

static CURLcode perform(struct etcd_http *http)
{
	/* Without this empty header, large requests wait for a 100 Continue. */
	struct curl_slist *headers = curl_slist_append(NULL, "Expect:");
	CURLcode code = CURLE_OUT_OF_MEMORY;

	curl_easy_setopt(http->curl, CURLOPT_HTTPHEADER, headers);
	if (headers != NULL &&
	    (http->login->header == NULL || curl_slist_append(headers, http->login->header)) &&
	    (http->wait == NULL || curl_slist_append(headers, "Grpc-Metadata-hasleader: true")) &&
	    curl_multi_add_handle(http->multi, http->curl) == CURLM_OK) {
		code = transfer(http);
		curl_multi_remove_handle(http->multi, http->curl);
	}
	if (http->tls_version != NULL && code != CURLE_OPERATION_TIMEDOUT)
		dmonitor_tls_context_report(http->tls, http->tls_version, code == CURLE_OK);
	http->tls_version = NULL;
	curl_slist_free_all(headers);
	return code;
}

static int fail(struct etcd_http *http, int result, const char *message, const char *remedy)
{
	snprintf(http->fault, sizeof(http->fault), "%s: %.300s%s%s", http->place, message,
	         remedy[0] == '\0' ? "" : "; ", remedy);
	http->remedy = remedy;
	if (dmonitor_secret_in_url(http->place))
		dmonitor_secret_scrub(http->fault);
	return result;
}

static const struct {
	CURLcode code;
	int result;
	const char *remedy;
} curl_errors[] = {
	{ CURLE_COULDNT_RESOLVE_HOST, EHOSTUNREACH, "" },
	{ CURLE_COULDNT_CONNECT, ECONNREFUSED, "" },
	{ CURLE_OPERATION_TIMEDOUT, ETIMEDOUT, "" },
	{ CURLE_OUT_OF_MEMORY, ENOMEM, "" },
	{ CURLE_WRITE_ERROR, ENOMEM, "" }, /* take() had no room for the response */
	{ CURLE_URL_MALFORMAT, EINVAL, "expected HOST:PORT" },
	{ CURLE_SSL_CERTPROBLEM, EACCES,
	  "check ETCDCTL_CERT and ETCDCTL_KEY, which must not be encrypted" },
	{ CURLE_SSL_CACERT_BADFILE, EACCES, "check ETCDCTL_CACERT" },
};

/* Advice for TLS errors, by message text, as libcurl's codes are too coarse. First match wins. */
static const struct {
	const char *text, *remedy;
} tls_errors[] = {
	{ "has expired", "etcd's certificate or its authority has expired: renew it" },
	{ "not yet valid", "etcd's certificate is not valid yet: check the clocks" },
	{ "subject name", "wrong host name: use one from etcd's certificate in --journal" },
	{ "mismatch", "wrong host name: use one from etcd's subjectAltName in --journal" },
	{ "purpose", "wrong key usage: etcd's certificate needs serverAuth and clientAuth" },
	{ "certificate problem", "unknown certificate authority: add it to ETCDCTL_CACERT" },
	{ " alert ", "the client certificate is missing or refused: check ETCDCTL_CERT, its "
	             "expiry, its key usage (clientAuth) and etcd's --trusted-ca-file" },
};

static int fetch(struct etcd_http *http, const char *path)
{
	char url[2 * PLACE_BYTES];
	const char *message;
	CURLcode code;

	http->length = 0;
	http->sent = false;
	http->error[0] = '\0';
	snprintf(url, sizeof(url), "%s/%s", http->place, path);
	curl_easy_setopt(http->curl, CURLOPT_URL, url);
	code = perform(http);
	message = http->error[0] != '\0' ? http->error : curl_easy_strerror(code);
	if (code == CURLE_ABORTED_BY_CALLBACK)
		message = "the connection was closed";
	for (size_t i = 0; i < sizeof(curl_errors) / sizeof(*curl_errors); i++)
		if (code == curl_errors[i].code)
			return fail(http, curl_errors[i].result, message, curl_errors[i].remedy);
	for (size_t i = 0; i < sizeof(tls_errors) / sizeof(*tls_errors); i++)
		if (code != CURLE_OK && strstr(message, tls_errors[i].text) != NULL)
			return fail(http, ECONNABORTED, message, tls_errors[i].remedy);
	if (code != CURLE_OK && http->text == NULL && strncmp(http->place, "https", 5) == 0)
		return fail(
		    http, ECONNABORTED, message,
		    "if etcd requires a client certificate, check ETCDCTL_CERT and ETCDCTL_KEY");
	return code == CURLE_OK ? 0 : fail(http, ECONNABORTED, message, "");
}

int etcd_http_get(struct etcd_http *http, const char *path, const char **text)
{
	int result;

	curl_easy_setopt(http->curl, CURLOPT_HTTPGET, 1L);
	result = fetch(http, path);
	*text = http->text;
	return result == 0 && http->length == 0 ? EPROTO : result;
}

static int etcd_refusal(int code)
{
	static const int results[] = {
		[3] = EINVAL,    /* InvalidArgument */
		[4] = ETIMEDOUT, /* DeadlineExceeded */
		[5] = ESTALE,    /* NotFound: only leases are looked up */
		[7] = EACCES,    /* PermissionDenied */
		[8] = EDQUOT,    /* ResourceExhausted */
		[9] = ENOTSUP,   /* FailedPrecondition: authentication is disabled */
		[11] = ERANGE,   /* OutOfRange */
		[12] = EPROTO,   /* Unimplemented */
		[16] = EACCES,   /* Unauthenticated */
	};
	const bool listed = (size_t)code < sizeof(results) / sizeof(*results) && results[code] != 0;

	return listed || code == 0 ? results[code] : ECONNABORTED;
}

/* The etcd errors that are recognised by their text, because their gRPC codes are ambiguous. The
 * result EKEYEXPIRED makes the caller log in again. */
static const struct {
	const char *text;
	int result;
	const char *remedy;
} known_errors[] = {
	{ "too many requests", EBUSY, "" },
	{ "too many operations", E2BIG, "raise etcd's --max-txn-ops" },
	{ "request is too large", EMSGSIZE, "raise etcd's --max-request-bytes" },
	{ "message larger than max", EMSGSIZE, "raise etcd's --max-request-bytes" },
	{ "invalid auth token", EKEYEXPIRED, "" },
	{ "revision of auth store is old", EKEYEXPIRED, "" },
	{ "revision in header is old", EKEYEXPIRED, "" },
	{ "user name is empty", EKEYEXPIRED, "set ETCDCTL_USER and ETCDCTL_PASSWORD" },
	{ "authentication failed", EACCES, "check ETCDCTL_USER and ETCDCTL_PASSWORD" },
	{ "permission denied", EACCES, "check the roles of the etcd user" },
	{ "Not Found", EPROTO, "" },
};

/* Translate a response that has no gRPC status, such as a proxy's error, to an errno value. */
static int read_http_error(struct etcd_http *http)
{
	char message[80];
	long status = 0;

	if (http->length > 0 && strstr(http->text, "CommonName") != NULL)
		return fail(
		    http, EACCES,
		    "etcd's gateway rejects client certificates that have a common name (CN)",
		    "use a certificate without one, and set ETCDCTL_USER and ETCDCTL_PASSWORD");
	curl_easy_getinfo(http->curl, CURLINFO_RESPONSE_CODE, &status);
	snprintf(message, sizeof(message), "the response (HTTP %ld) is not a valid etcd response",
	         status);
	if (status == 413)
		return fail(http, EMSGSIZE, message, "raise the proxy's request size limit");
	if (status == 408 || status == 429 || (status >= 500 && status != 501))
		return fail(http, ECONNABORTED, message, "");
	return fail(http, EPROTO, message, "check the address and etcd's --enable-grpc-gateway");
}

int etcd_http_refusal(struct etcd_http *http, int code, const char *message)
{
	for (size_t i = 0; i < sizeof(known_errors) / sizeof(*known_errors); i++)
		if (strstr(message, known_errors[i].text) != NULL)
			return fail(http, known_errors[i].result, message, known_errors[i].remedy);
	return fail(http, etcd_refusal(code), message, "");
}

/* Translate an error response. Streaming calls, such as lease renewals, nest it in "error". */
static int read_refusal(struct etcd_http *http, const cJSON *response)
{
	const cJSON *inner = cJSON_GetObjectItem(response, "error");
	const cJSON *refusal = cJSON_IsObject(inner) ? inner : response;
	const cJSON *code = cJSON_GetObjectItem(
	    refusal, cJSON_HasObjectItem(refusal, "code") ? "code" : "grpc_code");
	const char *message = cJSON_GetStringValue(cJSON_GetObjectItem(refusal, "message"));

	if (code == NULL || code->valueint == 0 || message == NULL)
		return read_http_error(http);
	if (strncmp(http->place, "https", 5) == 0 && /* one TLS failure gives either message */
	    (strstr(message, "connection") != NULL || strstr(message, "tls:") != NULL))
		return fail(http, ECONNABORTED, message,
		            "if this persists, etcd refuses its own gateway: its --cert-file needs "
		            "the key usage clientAuth and an authority in --trusted-ca-file");
	return etcd_http_refusal(http, code->valueint, message);
}

static int post(struct etcd_http *http, const char *path, const char *request, cJSON **response)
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
	errno = 0;
	parsed = cJSON_ParseWithLength(http->text, http->length);
	if (parsed == NULL && errno == ENOMEM)
		return fail(http, ENOMEM, strerror(ENOMEM), "");
	if (cJSON_HasObjectItem(parsed, "header") || cJSON_HasObjectItem(parsed, "result")) {
		*response = parsed;
		return 0;
	}
	result = read_refusal(http, parsed);
	cJSON_Delete(parsed);
	return result;
}

static int sign_in(struct etcd_http *http)
{
	char *request = etcd_login_request(etcd_variable("ETCDCTL_USER"));
	cJSON *response = NULL;
	int result;

	http->login->signer = http;
	result = request == NULL ? ENOMEM : post(http, "auth/authenticate", request, &response);
	http->login->signer = NULL;
	free(request);
	if (result == 0 || result == ENOTSUP)
		etcd_login_set(http->login,
		               cJSON_GetStringValue(cJSON_GetObjectItem(response, "token")));
	cJSON_Delete(response);
	http->login->disabled = result == ENOTSUP;
	return result == ENOTSUP ? 0 : result;
}

int etcd_http_refresh_token(struct etcd_http *http)
{
	const int64_t due_ns = http->login->refresh_ns;

	return due_ns != 0 && dmonitor_clock_now_ns() >= due_ns ? sign_in(http) : 0;
}

int etcd_http_token(struct etcd_http *http, bool renew, const char **token)
{
	const struct etcd_login *login = http->login;
	const bool needed = renew || (login->header == NULL && !login->disabled);
	const int result = needed && etcd_variable("ETCDCTL_USER") != NULL ? sign_in(http) : 0;

	*token = login->header != NULL ? strchr(login->header, ' ') + 1 : NULL;
	return result;
}

int etcd_http_ask(struct etcd_http *http, const char *path, const char *request, cJSON **response)
{
	struct etcd_login *login = http->login;
	const bool may_sign_in = etcd_variable("ETCDCTL_USER") != NULL && login->signer == NULL;

	/* Retry with a new token if ours has expired or a change of roles has invalidated it. */
	for (int attempt = 0; attempt < 3; attempt++) {
		const bool needs_token = may_sign_in && login->header == NULL && !login->disabled;
		int result = needs_token ? sign_in(http) : 0;

		if (result == 0)
			result = post(http, path, request, response);
		/* Drop the token if it has expired, or after three timeouts: a re-created etcd
		 * cluster hangs on its predecessor's tokens instead of rejecting them. */
		if (result == EKEYEXPIRED || (result == ETIMEDOUT && ++login->timeouts > 2))
			etcd_login_set(login, NULL);
		if (result != EKEYEXPIRED || !may_sign_in)
			return result == EKEYEXPIRED ? EACCES : result;
	}
	return EKEYEXPIRED;
}

const char *etcd_http_fault(const struct etcd_http *http)
{
	return http->fault;
}

const char *etcd_http_remedy(const struct etcd_http *http)
{
	return http->remedy;
}
