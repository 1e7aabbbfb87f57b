/* csv_write.c: libcsv quotes; stdio keeps its errors until the end. */
#include "csv_write.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <math.h>
#include <string.h>
#include <unistd.h>

#include <csv.h>

#include "monitor/base/sentence.h"

enum { NUMBER_BYTES = 32 };

void csv_write_first(FILE *file, const char *text)
{
	csv_fwrite(file, text, strlen(text));
}

void csv_write_text(FILE *file, const char *text)
{
	fputc(',', file);
	csv_write_first(file, text);
}

void csv_write_cell(FILE *file, bool first, const char *text)
{
	(first ? csv_write_first : csv_write_text)(file, text);
}

/* The program never leaves the C locale. */
void csv_write_number(FILE *file, double value)
{
	char text[NUMBER_BYTES] = "";
	if (isfinite(value))
		sentence(text, sizeof(text), "%.9g", value);
	csv_write_text(file, text);
}

void csv_write_count(FILE *file, int64_t count)
{
	char text[NUMBER_BYTES] = "";
	if (count >= 0)
		sentence(text, sizeof(text), "%" PRId64, count);
	csv_write_text(file, text);
}

void csv_write_end(FILE *file)
{
	fputc('\n', file);
}

int csv_write_close(FILE *file, const char *path, char *error, size_t room)
{
	errno = 0;
	/* A pipe or a terminal cannot be synced, and need not be. */
	bool good = fflush(file) == 0 && !ferror(file) &&
	            (fsync(fileno(file)) == 0 || errno == EINVAL || errno == EROFS);
	int failure = good ? 0 : errno != 0 ? errno : EIO;
	if (fclose(file) != 0 && failure == 0)
		failure = errno;
	if (failure != 0)
		sentence(error, room, "%s: %s", path, strerror(failure));
	return failure;
}

static int complain(const char *path, char *error, size_t room)
{
	const int failure = errno;
	sentence(error, room, "%s: %s", path, strerror(failure));
	return failure;
}

int csv_write_whole(const char *path, csv_writer *write, void *context, char *error, size_t room)
{
	char draft[PATH_MAX];
	sentence(draft, sizeof(draft), "%s.new", path);
	FILE *file = fopen(draft, "we");
	if (file == NULL)
		return complain(draft, error, room);
	int failure = write(file, context, error, room);
	if (failure != 0)
		fclose(file);
	else
		failure = csv_write_close(file, draft, error, room);
	if (failure == 0 && rename(draft, path) != 0)
		failure = complain(path, error, room);
	if (failure != 0)
		unlink(draft);
	return failure;
}
