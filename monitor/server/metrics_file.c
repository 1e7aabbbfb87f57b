/* metrics_file.c: periodically replaces the --metrics file with current values. */
#include "metrics_file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "monitor/base/descriptors.h"
#include "monitor/transport/server_log.h"

/* The usual scrape interval of Prometheus. */
#define INTERVAL_NS (15 * DMONITOR_NS_PER_S)
#define RETRY_NS    DMONITOR_NS_PER_S

static void report(struct metrics_file *file, int error)
{
	const char *remedy = "";

	if (error == EROFS)
		remedy =
		    "; under systemd, use /run/dmonitor or add the directory to ReadWritePaths=";
	else if (error == EACCES || error == ENOENT)
		remedy = "; its directory must exist and be writable by the server's user";
	else if (error == EEXIST)
		remedy = " and is not a metrics file; remove it or choose a different --metrics";
	else if (error == EBUSY)
		remedy = "; give each server a separate --metrics file to monitor standbys too";
	if (error != 0 && error != file->error)
		server_print(LOG_WARNS, "cannot write %s: %s%s; will retry", file->path,
		             error == EBUSY ? "another server is writing it" : strerror(error),
		             remedy);
	file->error = error;
}

static int create_temporary(const char *path, char name[PATH_MAX])
{
	if (snprintf(name, PATH_MAX, "%s.XXXXXX", path) < PATH_MAX)
		return mkostemp(name, O_CLOEXEC);
	errno = ENAMETOOLONG;
	return -1;
}

/* Return 0 if ${path} may be replaced, EBUSY if a running server wrote it, or EEXIST if it is not a
 * metrics file. Metrics files are world-readable. Any other file could be our journal, and opening
 * and closing that would drop SQLite's locks. So such a file is opened only ${at_start}, before
 * SQLite has opened the journal. */
static int check_existing(const char *path, bool at_start)
{
	static const char head[] = "# HELP ";
	char found[sizeof(head)] = "";
	struct stat status;
	int descriptor, result = 0;

	if (stat(path, &status) != 0)
		return 0;
	if (!S_ISREG(status.st_mode) || (!at_start && (status.st_mode & S_IROTH) == 0))
		return EEXIST;
	descriptor = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	if (descriptor < 0)
		return errno == ENOENT ? 0 : errno;
	if (read(descriptor, found, sizeof(found) - 1) != 0 && strcmp(found, head) != 0)
		result = EEXIST;
	/* A running server owns the file if it is locked, or if its link count is 0, which means
	 * that it was replaced since we opened it. */
	else if ((flock(descriptor, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK) ||
	         (fstat(descriptor, &status) == 0 && status.st_nlink == 0))
		result = EBUSY;
	close(descriptor);
	return result;
}

void metrics_file_init(struct metrics_file *file, const char *path)
{
	char name[PATH_MAX];
	const int descriptor = create_temporary(path, name), error = descriptor < 0 ? errno : 0;
	const int existing = check_existing(path, true);

	/* Delay the first write, so that only a slow start shows the role "starting". */
	*file = (struct metrics_file){ .path = path,
		                       .role = SERVER_STARTING,
		                       .due_ns = dmonitor_clock_now_ns() + RETRY_NS };
	report(file, existing == EEXIST ? existing : error);
	if (existing == 0)
		unlink(path);
	if (error == 0) {
		unlink(name);
		close(descriptor);
	}
}

static bool is_ours(const struct metrics_file *file)
{
	return file->written != NULL && descriptors_is_same_file(file->path, fileno(file->written));
}

static int replace(struct metrics_file *file, const struct metrics_sample *sample)
{
	char name[PATH_MAX];
	const int descriptor = create_temporary(file->path, name);
	FILE *stream;
	int result;

	if (descriptor < 0)
		return errno;
	/* The node exporter runs as another user, and the service's umask would exclude it. */
	fchmod(descriptor, 0644);
	flock(descriptor, LOCK_EX | LOCK_NB);
	stream = fdopen(descriptor, "w");
	if (stream != NULL)
		metrics_print_sample(stream, sample);
	if (stream == NULL || fflush(stream) != 0 || ferror(stream) ||
	    rename(name, file->path) != 0) {
		result = errno;
		(void)(stream == NULL ? close(descriptor) : fclose(stream));
		unlink(name);
		return result;
	}
	if (file->written != NULL)
		fclose(file->written);
	file->written = stream;
	return 0;
}

void metrics_file_update(struct metrics_file *file, const struct metrics_sample *sample)
{
	const int64_t now_ns = dmonitor_clock_now_ns();
	int result;

	if (now_ns < file->due_ns && sample->role == file->role && sample->ready == file->ready)
		return;
	result = is_ours(file) ? 0 : check_existing(file->path, false);
	if (result == 0 || (result == EBUSY && sample->role == SERVER_ACTIVE))
		result = replace(file, sample);
	/* If the write failed, remove the old file, which might keep reporting "ready". */
	if (result != 0 && is_ours(file))
		unlink(file->path);
	report(file, result);
	file->role = sample->role;
	file->ready = sample->ready;
	file->due_ns = now_ns + (file->error == 0 ? INTERVAL_NS : RETRY_NS);
}

void metrics_file_fini(struct metrics_file *file)
{
	if (is_ours(file))
		unlink(file->path);
	if (file->written != NULL)
		fclose(file->written);
}
