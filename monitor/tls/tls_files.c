/* tls_files.c: loads certificates and keys, and decides whether they may replace those in use. */
#include "tls_internal.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/wire/wire_text.h"

enum { LOCATION_BYTES = 2 * PATH_MAX, TICKETS = 2048, TICKET_LIFETIME_S = 7 * 24 * 3600 };

/* ----- Settings ----- */

static int (*system_policy)(const SSL *, const SSL_CTX *, int, int, int, void *, void *);

/* OpenSSL calls this to ask whether an algorithm is allowed. Apply the system's policy, and also
 * reject large finite-field Diffie-Hellman groups, with which any peer could keep the server busy
 * for many milliseconds. If ${data} is set, collect the permitted key exchange groups in it. */
static int policy(const SSL *ssl, const SSL_CTX *loaded, int operation, int bits, int nid,
                  void *other, void *data)
{
	struct tls_files *files = data;
	int i = 0;

	if (nid == NID_ffdhe4096 || nid == NID_ffdhe6144 || nid == NID_ffdhe8192 ||
	    !system_policy(ssl, loaded, operation, bits, nid, other, NULL))
		return 0;
	if (files == NULL || operation != SSL_SECOP_CURVE_SUPPORTED)
		return 1;
	while (i < files->group_count && files->groups[i] != nid)
		i++;
	if (i == files->group_count && i < TLS_GROUPS)
		files->groups[files->group_count++] = nid;
	return 1;
}

/* Make resumed handshakes prefer a fast key exchange group. If the first choice is the slow P-384
 * or P-521, swap it with X25519 or P-256. Without a swap, empty the list to keep the default. */
static void order_groups(struct tls_files *files)
{
	const int first = files->groups[0];

	for (int i = 1;
	     i < files->group_count && (first == NID_secp384r1 || first == NID_secp521r1); i++)
		if (files->groups[i] == NID_X25519 || files->groups[i] == NID_X9_62_prime256v1) {
			files->groups[0] = files->groups[i];
			files->groups[i] = first;
			return;
		}
	files->group_count = 0;
}

/* Whether a revocation list (CRL) in the ca= file revokes ${certificate} or an issuer up to
 * ${depth} levels above it. We follow the issuers ourselves, because OpenSSL stops at the first
 * trusted one. The file is trusted, so the signatures of its CRLs are not checked. */
static bool is_revoked(X509_STORE_CTX *check, X509 *certificate, int depth)
{
	OPENSSL_STACK *lists = (OPENSSL_STACK *)openssl.X509_STORE_CTX_get1_crls(
	    check, openssl.X509_get_issuer_name(certificate));
	X509 *issuer = NULL;
	bool revoked = false;

	for (X509_CRL *list; (list = openssl.OPENSSL_sk_pop(lists)); openssl.X509_CRL_free(list))
		revoked |= openssl.X509_CRL_get0_by_cert(list, NULL, certificate) == 1;
	openssl.OPENSSL_sk_free(lists);
	if (depth > 0 && openssl.X509_STORE_CTX_get1_issuer(&issuer, check, certificate) == 1)
		revoked |= issuer != certificate && is_revoked(check, issuer, depth - 1);
	openssl.X509_free(issuer);
	return revoked;
}

static int check_revocation(int valid, X509_STORE_CTX *check)
{
	if (!valid || !is_revoked(check, openssl.X509_STORE_CTX_get_current_cert(check), 8))
		return valid;
	openssl.X509_STORE_CTX_set_error(check, X509_V_ERR_CERT_REVOKED);
	return 0;
}

/* A passphrase callback that always fails, so that OpenSSL does not prompt on the terminal. */
static int refuse_passphrase(char *passphrase, int room_bytes, int writing, void *asked)
{
	(void)writing;
	memset(passphrase, 0, (size_t)room_bytes);
	*(bool *)asked = true;
	return -1;
}

/* Start a handshake in memory, to test whether the system's crypto policy allows one. With
 * ${files}, only create the ClientHello, and store its key exchange groups there. With NULL, also
 * test that a server with our certificate can reply to it. */
static bool can_greet(SSL_CTX *loaded, struct tls_files *files)
{
	SSL *client = openssl.SSL_new(loaded), *server = openssl.SSL_new(loaded);
	BIO *near, *far;
	bool works =
	    client != NULL && server != NULL && openssl.BIO_new_bio_pair(&near, 0, &far, 0);

	if (works) {
		openssl.ERR_clear_error();
		openssl.SSL_set0_security_ex_data(client, files);
		openssl.SSL_set_bio(client, near, near);
		openssl.SSL_set_bio(server, far, far);
		works = openssl.SSL_get_error(client, openssl.SSL_connect(client)) ==
		            SSL_ERROR_WANT_READ &&
		        (files != NULL || openssl.SSL_get_error(
		                              server, openssl.SSL_accept(server)) != SSL_ERROR_SSL);
	}
	openssl.SSL_free(client);
	openssl.SSL_free(server);
	return works;
}

static bool configure(SSL_CTX *loaded, enum tls_role role, struct tls_files *files)
{
	X509_STORE *store = openssl.SSL_CTX_get_cert_store(loaded);

	openssl.SSL_CTX_set_verify(loaded, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, NULL);
	openssl.SSL_CTX_set_default_passwd_cb(loaded, refuse_passphrase);
	openssl.SSL_CTX_ctrl(loaded, SSL_CTRL_MODE,
	                     SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN, NULL);
	/* An intermediate authority in ca= is trusted without its root. */
	openssl.X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
	openssl.X509_STORE_set_verify_cb(store, check_revocation);
	openssl.SSL_CTX_set_timeout(loaded, TICKET_LIFETIME_S);
	if (system_policy == NULL)
		system_policy = openssl.SSL_CTX_get_security_callback(loaded);
	openssl.SSL_CTX_set_security_callback(loaded, policy);
	if (role == TLS_SERVER) {
		/* Keep sessions in the server's cache instead of in stateless tickets, so that the
		 * client's chain can be verified again on resumption. */
		openssl.SSL_CTX_set_options(loaded, SSL_OP_NO_TICKET);
		openssl.SSL_CTX_set_num_tickets(loaded, 1);
		openssl.SSL_CTX_ctrl(loaded, SSL_CTRL_SET_SESS_CACHE_SIZE, TICKETS, NULL);
		openssl.SSL_CTX_set_session_id_context(loaded, (const unsigned char *)"d", 1);
	}
	return role == TLS_CURL || (openssl.SSL_CTX_ctrl(loaded, SSL_CTRL_SET_MIN_PROTO_VERSION,
	                                                 TLS1_3_VERSION, NULL) &&
	                            can_greet(loaded, files));
}

/* ----- Reading ----- */

/* Load the CA, certificate or key ${file} from ${path}, and describe its contents in ${bundle}.
 * Returns NULL or an error message. */
static const char *load_file(SSL_CTX *loaded, enum tls_file file, const char *path,
                             struct tls_bundle *bundle)
{
	static const char no_certificate[] =
	    "it has no certificate in PEM format, or a damaged one";
	struct stat status;
	bool encrypted = false;
	int result;

	if (stat(path, &status) != 0 || eaccess(path, R_OK) != 0)
		return strerror(errno);
	if (!S_ISREG(status.st_mode)) /* a pipe could block, and cannot be read again */
		return "it is not a regular file";
	result = dmonitor_tls_read_bundle(path, openssl.SSL_CTX_get_cert_store(loaded),
	                                  file == TLS_CA, bundle);
	if (result == EFBIG)
		return "it is larger than 256 MiB; specify a file in PEM format";
	if (result != 0)
		return strerror(result);
	if (bundle->is_damaged)
		return "a certificate or revocation list in it is damaged or incomplete";
	if (file == TLS_CA)
		return bundle->has_block ? NULL : no_certificate;
	openssl.SSL_CTX_set_default_passwd_cb_userdata(loaded, &encrypted);
	if (file == TLS_CERT)
		result = openssl.SSL_CTX_use_certificate_chain_file(loaded, path);
	else
		result = openssl.SSL_CTX_use_PrivateKey_file(loaded, path, SSL_FILETYPE_PEM) == 1 &&
		         openssl.SSL_CTX_check_private_key(loaded) == 1;
	openssl.SSL_CTX_set_default_passwd_cb_userdata(loaded, NULL);
	if (result == 1)
		return NULL;
	if (encrypted)
		return "the key is encrypted; remove its passphrase with openssl pkey";
	result = ERR_GET_LIB(openssl.ERR_peek_error());
	if (result == ERR_LIB_SYS)
		return strerror(ERR_GET_REASON(openssl.ERR_peek_error()));
	if (file == TLS_KEY)
		return result == ERR_LIB_X509 || result == ERR_LIB_SSL
		           ? "the key does not match the certificate in cert="
		           : "it has no private key in PEM format";
	return result == ERR_LIB_SSL
	           ? "its key or signature is too weak or unsupported" TLS_SEE_POLICY
	           : no_certificate;
}

static const char *locate(const struct dmonitor_tls_context *context, enum tls_file file,
                          char room[LOCATION_BYTES])
{
	if (context->directory == NULL || context->paths[file][0] == '/')
		return context->paths[file];
	snprintf(room, LOCATION_BYTES, "%s/%s", context->directory, context->paths[file]);
	return room;
}

/* Hash the contents of the context's readable files whose index is below ${end}. */
static uint64_t digest_files(const struct dmonitor_tls_context *context, enum tls_file end)
{
	char room[LOCATION_BYTES];
	uint64_t digest = 0;

	for (enum tls_file file = 0; file < end; file++) {
		const char *path = context->paths[file] == NULL ? "" : locate(context, file, room);
		struct stat status;
		const bool is_usable = stat(path, &status) == 0 && S_ISREG(status.st_mode) &&
		                       status.st_size <= TLS_FILE_BYTES;
		const int descriptor = is_usable ? open(path, O_RDONLY | O_CLOEXEC) : -1;
		ssize_t length;

		if (descriptor < 0)
			continue;
		while ((length = read(descriptor, room, sizeof(room))) > 0)
			digest = dmonitor_digest(digest, room, (size_t)length);
		close(descriptor);
		explicit_bzero(room, sizeof(room));
	}
	return digest;
}

/* Note in ${files} what is wrong with the ${bundle} that was read from the context's ${file}. */
static void note_contents(const struct dmonitor_tls_context *context, enum tls_file file,
                          const struct tls_bundle *bundle, struct tls_files *files)
{
	const char *path = context->paths[file], *ca = context->paths[TLS_CA];
	const bool is_stray = bundle->has_list && (ca == NULL || strcmp(path, ca) != 0);

	files->has_stray_list |= is_stray;
	if (bundle->is_cut)
		files->cut = path;
	if (files->misplaced[0] != '\0')
		return;
	if (bundle->ignored != NULL)
		snprintf(files->misplaced, KEY_FAULT_BYTES,
		         "%s%.300s, line %zu: ignoring %s; remove it, or replace it with a "
		         "certificate or revocation list in PEM format",
		         tls_options[file], path, bundle->line, bundle->ignored);
	else if (is_stray)
		snprintf(files->misplaced, KEY_FAULT_BYTES,
		         "%s%.300s contains a revocation list; move it to ca=", tls_options[file],
		         path);
}

/* Load the files whose index is below ${end} into a new SSL_CTX, ${files}->loaded. The caller frees
 * it even on failure. */
static bool load_files(const struct dmonitor_tls_context *context, enum tls_file end,
                       struct tls_files *files, char fault[KEY_FAULT_BYTES])
{
	char room[LOCATION_BYTES];

	files->loaded = openssl.SSL_CTX_new(openssl.TLS_method());
	if (files->loaded == NULL || !configure(files->loaded, context->role, files)) {
		snprintf(fault, KEY_FAULT_BYTES, "cannot set up TLS 1.3: %s" TLS_SEE_POLICY,
		         dmonitor_openssl_reason());
		return false;
	}
	order_groups(files);
	for (enum tls_file file = 0; file < end; file++) {
		struct tls_bundle bundle = { .ignored = NULL };

		if (context->paths[file] == NULL)
			continue;
		const char *cause =
		    load_file(files->loaded, file, locate(context, file, room), &bundle);

		if (cause != NULL) {
			snprintf(fault, KEY_FAULT_BYTES, "cannot use %s%.300s: %s",
			         tls_options[file], context->paths[file], cause);
			return false;
		}
		note_contents(context, file, &bundle, files);
	}
	return true;
}

/* The certificates that follow our own. */
static STACK_OF(X509) * intermediates_of(SSL_CTX *loaded)
{
	STACK_OF(X509) *chain = NULL;

	openssl.SSL_CTX_ctrl(loaded, SSL_CTRL_GET_CHAIN_CERTS, 0, (void *)&chain);
	return chain;
}

bool dmonitor_tls_copy_identity(SSL_CTX *to, SSL_CTX *from)
{
	X509 *own = openssl.SSL_CTX_get0_certificate(from);

	return own == NULL ||
	       openssl.SSL_CTX_use_cert_and_key(to, own, openssl.SSL_CTX_get0_privatekey(from),
	                                        intermediates_of(from), 1);
}

/* ----- Validity ----- */

static int64_t unix_time(const ASN1_TIME *when)
{
	struct tm fields;

	return openssl.ASN1_TIME_to_tm(when, &fields) ? timegm(&fields) : 0;
}

static struct tls_period period_of(const X509 *certificate)
{
	return (struct tls_period){ unix_time(openssl.X509_get0_notBefore(certificate)),
		                    unix_time(openssl.X509_get0_notAfter(certificate)) };
}

static struct tls_period overlap(struct tls_period a, struct tls_period b)
{
	return (struct tls_period){ MAX(a.from_s, b.from_s), MIN(a.until_s, b.until_s) };
}

struct tls_period dmonitor_tls_period(const STACK_OF(X509) * chain, int count)
{
	const OPENSSL_STACK *stack = (const OPENSSL_STACK *)chain;
	struct tls_period all = { 0, INT64_MAX };

	for (int i = 0; i < count && i < openssl.OPENSSL_sk_num(stack); i++)
		all = overlap(all, period_of(openssl.OPENSSL_sk_value(stack, i)));
	return all;
}

/* The period from the earliest start to the latest expiry of the CAs in the ca= file. One expired
 * CA thus does not make the whole file count as expired. */
static struct tls_period period_of_authorities(const SSL_CTX *loaded)
{
	OPENSSL_STACK *stack = (OPENSSL_STACK *)openssl.X509_STORE_get1_all_certs(
	    openssl.SSL_CTX_get_cert_store(loaded));
	struct tls_period any = { INT64_MAX, 0 };

	for (X509 *each; (each = openssl.OPENSSL_sk_pop(stack)) != NULL; openssl.X509_free(each)) {
		const struct tls_period one = period_of(each);

		any = (struct tls_period){ MIN(any.from_s, one.from_s),
			                   MAX(any.until_s, one.until_s) };
	}
	openssl.OPENSSL_sk_free(stack);
	return any;
}

void dmonitor_tls_verify(struct tls_files *files, X509 *certificate, STACK_OF(X509) * intermediates,
                         bool server)
{
	X509_STORE_CTX *check = openssl.X509_STORE_CTX_new();

	files->verdict = X509_V_ERR_OUT_OF_MEM;
	if (check != NULL &&
	    openssl.X509_STORE_CTX_init(check, openssl.SSL_CTX_get_cert_store(files->loaded),
	                                certificate, intermediates) &&
	    openssl.X509_STORE_CTX_set_default(check, server ? "ssl_server" : "ssl_client")) {
		files->verdict =
		    openssl.X509_verify_cert(check) == 1
		        ? X509_V_OK
		        : MAX(openssl.X509_STORE_CTX_get_error(check), X509_V_ERR_UNSPECIFIED);
		const STACK_OF(X509) *chain = openssl.X509_STORE_CTX_get0_chain(check);
		const int length = openssl.OPENSSL_sk_num((const OPENSSL_STACK *)chain);
		const bool anchored = openssl.X509_STORE_CTX_get_num_untrusted(check) < length;

		/* If ca= has no authority of this chain, peers may trust one anywhere in it. So
		 * count only the certificate and its issuer, and no expired cross-signature. */
		files->valid = dmonitor_tls_period(chain, anchored ? length : 2);
	}
	openssl.X509_STORE_CTX_free(check);
}

static const char *untimely(struct tls_period valid)
{
	const int64_t now_s = dmonitor_clock_wall_ns() / DMONITOR_NS_PER_S;

	return now_s >= valid.until_s ? "has expired"
	       : now_s < valid.from_s ? "is not yet valid"
	                              : NULL;
}

struct tls_status dmonitor_tls_context_status(const struct dmonitor_tls_context *context)
{
	const char *warning = context->files.warning;

	if (warning == NULL && context->files.verdict == X509_V_ERR_CERT_REVOKED)
		warning = dmonitor_openssl_verdict(X509_V_ERR_CERT_REVOKED);
	return (struct tls_status){ context->paths, context->files.valid.until_s,
		                    untimely(context->files.valid), warning,
		                    context->files.misplaced };
}

/* ----- Replacement ----- */

/* Count the host names and IP addresses of the certificate ${other} that ${certificate} covers. */
static int count_hosts(X509 *certificate, const X509 *other)
{
	GENERAL_NAMES *names = openssl.X509_get_ext_d2i(other, NID_subject_alt_name, NULL, NULL);
	int count = 0;

	for (int i = 0; i < openssl.OPENSSL_sk_num((OPENSSL_STACK *)names); i++) {
		const GENERAL_NAME *name = openssl.OPENSSL_sk_value((OPENSSL_STACK *)names, i);

		if (name->type != GEN_DNS && name->type != GEN_IPADD)
			continue;
		const void *host = openssl.ASN1_STRING_get0_data(name->d.ia5);
		const size_t length = (size_t)openssl.ASN1_STRING_length(name->d.ia5);

		count +=
		    (name->type == GEN_DNS
		         ? openssl.X509_check_host(certificate, host, length, TLS_HOST_RULES, NULL)
		         : openssl.X509_check_ip(certificate, host, length, 0)) == 1;
	}
	openssl.GENERAL_NAMES_free(names);
	return count;
}

/* Return a defect that makes every client reject the server's ${own} certificate, or NULL. */
static const char *flaw(SSL_CTX *loaded, X509 *own)
{
	if (openssl.X509_check_purpose(own, X509_PURPOSE_SSL_SERVER, 0) != 1)
		return dmonitor_openssl_verdict(X509_V_ERR_INVALID_PURPOSE);
	if (!can_greet(loaded, NULL))
		return "its type of key cannot sign a TLS 1.3 handshake" TLS_SEE_POLICY;
	return count_hosts(own, own) > 0 ? NULL : "it needs a DNS or IP alternative name";
}

/* Return why clients would probably reject the server's new ${files}, or NULL. Only servers need
 * this check: a rejected client can fall back to its previous certificate. */
static const char *regression(const struct dmonitor_tls_context *context, struct tls_files *files)
{
	const struct tls_files *old = &context->files;
	struct tls_files by_old_ca = { .loaded = old->loaded };
	X509 *own = openssl.SSL_CTX_get0_certificate(files->loaded);
	X509 *previous = openssl.SSL_CTX_get0_certificate(old->loaded);

	if (files->warning != NULL && files->warning != old->warning)
		return files->warning;
	/* An operator may remove or revoke the CA of the server's own certificate in the ca= file.
	 * So a chain that fails with the new file is refused only if it fails with the old too. */
	dmonitor_tls_verify(&by_old_ca, own, intermediates_of(files->loaded), true);
	if (files->verdict != X509_V_OK && by_old_ca.verdict != X509_V_OK &&
	    old->verdict == X509_V_OK)
		return dmonitor_openssl_verdict(files->verdict);
	if (count_hosts(own, previous) >= count_hosts(previous, previous))
		return NULL;
	files->warning =
	    "it lacks a host of the previous certificate; clients of that host will fail";
	if (context->accepted != NULL &&
	    count_hosts(own, previous) + count_hosts(previous, own) == 0)
		return "wrong name; it lists none of the previous certificate's hosts";
	return NULL;
}

/* If the server's new certificate comes without the intermediate that issued it, keep sending the
 * previous intermediates. Clients may need them, and can ignore them if not. */
static void complete_chain(struct tls_files *files, SSL_CTX *previous)
{
	STACK_OF(X509) *chain = intermediates_of(previous);
	X509 *issuer = openssl.OPENSSL_sk_value((OPENSSL_STACK *)chain, 0);
	X509 *own = openssl.SSL_CTX_get0_certificate(files->loaded);

	if (files->verdict == X509_V_OK || issuer == NULL ||
	    openssl.OPENSSL_sk_num((OPENSSL_STACK *)intermediates_of(files->loaded)) > 0 ||
	    openssl.X509_check_issued(issuer, own) != X509_V_OK ||
	    openssl.X509_check_issued(issuer, issuer) == X509_V_OK)
		return;
	openssl.SSL_CTX_ctrl(files->loaded, SSL_CTRL_CHAIN, 1, chain);
	files->warning = "an intermediate may be missing, so the server sends the previous ones "
	                 "until it restarts; append them to the file if clients need them";
}

/* Verify our own certificate in the newly loaded ${files}, and note their validity and flaws. */
static void inspect(const struct dmonitor_tls_context *context, struct tls_files *files)
{
	X509 *own = openssl.SSL_CTX_get0_certificate(files->loaded);

	if (own != NULL)
		dmonitor_tls_verify(files, own, intermediates_of(files->loaded),
		                    context->role == TLS_SERVER);
	if (context->paths[TLS_CA] != NULL)
		files->valid = overlap(files->valid, period_of_authorities(files->loaded));
	if (context->role == TLS_SERVER)
		files->warning = flaw(files->loaded, own);
}

/* Whether the newly loaded ${files} may replace those in use. */
static bool may_replace(const struct dmonitor_tls_context *context, struct tls_files *files,
                        bool force, char fault[KEY_FAULT_BYTES])
{
	const char *cause = untimely(files->valid);

	if (files->cut != NULL) {
		snprintf(fault, KEY_FAULT_BYTES, "%.300s is half-written", files->cut);
		return false;
	}
	if (untimely(context->files.valid) != NULL)
		return true;
	if (context->role != TLS_SERVER)
		return cause == NULL;
	if (cause != NULL && !force) {
		snprintf(
		    fault, KEY_FAULT_BYTES,
		    "the certificate %.180s %s (or an authority in it or in %.180s), which only "
		    "--allow-any-renewal accepts",
		    context->paths[TLS_CERT], cause, context->paths[TLS_CA]);
		return false;
	}
	cause = regression(context, files);
	if (cause != NULL && !force) {
		snprintf(fault, KEY_FAULT_BYTES,
		         "cannot use cert=%.280s: %s (if this is intended, restart the server, or "
		         "run it "
		         "with --allow-any-renewal)",
		         context->paths[TLS_CERT], cause);
		return false;
	}
	if (cause != NULL)
		files->warning = cause;
	complete_chain(files, context->files.loaded);
	return true;
}

/* Load the files whose index is below ${end}, and use them if they are fit. With TLS_CERT as the
 * ${end}, the certificate and key in use stay. */
static bool replace_files(struct dmonitor_tls_context *context, enum tls_file end, bool force,
                          char fault[KEY_FAULT_BYTES])
{
	const uint64_t digest = digest_files(context, end);
	struct tls_files files = { .valid.until_s = INT64_MAX,
		                   .ca_digest = digest_files(context, TLS_CERT) };

	openssl.ERR_clear_error();
	bool fit =
	    load_files(context, end, &files, fault) &&
	    (end != TLS_CERT || dmonitor_tls_copy_identity(files.loaded, context->files.loaded));

	if (fit)
		inspect(context, &files);
	if (fit && context->files.loaded != NULL) {
		if (digest_files(context, end) != digest)
			files.cut = "a TLS file";
		fit = may_replace(context, &files, force, fault);
	}
	openssl.ERR_clear_error();
	openssl.SSL_CTX_free(fit ? context->files.loaded : files.loaded);
	if (!fit)
		return false;
	if (files.ca_digest != context->files.ca_digest || files.has_stray_list)
		context->ticket_until_s = 0;
	context->ticket_is_old = true;
	context->files = files;
	context->fallback_ns = 0;
	return true;
}

/* Loading costs more than a handshake, so a client reloads only if the files have changed. It also
 * retries unusable files once per second, because a certificate may become valid with time. */
enum tls_update dmonitor_tls_update_files(struct dmonitor_tls_context *context, bool force,
                                          char fault[KEY_FAULT_BYTES])
{
	const uint64_t digest = digest_files(context, TLS_KEYS);
	char unused[KEY_FAULT_BYTES];

	if (context->role != TLS_SERVER && digest == context->digest &&
	    dmonitor_clock_now_ns() < context->retry_ns)
		return TLS_UPDATED_ALL;
	context->digest = digest;
	context->retry_ns = dmonitor_clock_now_ns() + DMONITOR_NS_PER_S;
	if (replace_files(context, TLS_KEYS, force, fault)) {
		context->retry_ns = INT64_MAX;
		return TLS_UPDATED_ALL;
	}
	/* An unfit certificate must not delay a revocation. But loading only ca= would drop the
	 * CRLs of the other files. */
	if (context->files.loaded != NULL && !context->files.has_stray_list &&
	    digest_files(context, TLS_CERT) != context->files.ca_digest &&
	    replace_files(context, TLS_CERT, force, unused))
		return TLS_UPDATED_CA;
	return TLS_UPDATED_NOTHING;
}
