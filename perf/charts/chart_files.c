/* chart_files.c: see chart_files.h. */
#include "chart_files.h"

#include <dirent.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "monitor/base/sentence.h"

#define HEADING_START "# To redraw the %s chart "

enum { SUBJECT_MAX = 64 };

void chart_files_name_page(const char *chart, const char *subject, size_t number,
                           char name[CHART_FILES_NAME_BYTES])
{
	static const char safe[] =
	    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
	char simple[SUBJECT_MAX + 1];

	sentence(simple, sizeof(simple), "%s", subject);
	for (char *at = simple; *at; at++) {
		if (!strchr(safe, *at))
			*at = '_';
	}
	if (strcmp(simple, subject) == 0)
		sentence(name, CHART_FILES_NAME_BYTES, "%s-%s", chart, simple);
	else
		sentence(name, CHART_FILES_NAME_BYTES, "%s-%s.%zu", chart, simple, number);
}

void chart_files_write_heading(FILE *script, const char *name)
{
	fprintf(script,
	        HEADING_START
	        "from %s.dat, run: gnuplot %s.gp\n"
	        "# The values taken from the results come first, followed by the script.\n",
	        name, name, name);
}

static bool is_generated(const char *folder, const char *name)
{
	char expected[2 * CHART_FILES_NAME_BYTES], line[sizeof(expected)];
	FILE *script = chart_files_open(folder, name, ".gp", "re");
	bool generated;

	if (!script)
		return false;
	sentence(expected, sizeof(expected), HEADING_START, name);
	generated =
	    fgets(line, sizeof(line), script) && strncmp(line, expected, strlen(expected)) == 0;
	fclose(script);
	return generated;
}

void chart_files_remove_pages(const char *folder, const char *chart)
{
	const size_t length = strlen(chart);
	DIR *directory = opendir(folder);

	if (!directory)
		return;
	for (const struct dirent *entry; (entry = readdir(directory));) {
		const char *file = entry->d_name, *ending = strrchr(file, '.');
		char name[CHART_FILES_NAME_BYTES];

		if (strncmp(file, chart, length) != 0 || file[length] != '-' || !ending ||
		    strcmp(ending, ".gp") != 0)
			continue;
		sentence(name, sizeof(name), "%.*s", (int)(ending - file), file);
		if (is_generated(folder, name))
			chart_files_remove(folder, name);
	}
	closedir(directory);
}

FILE *chart_files_open(const char *folder, const char *name, const char *ending, const char *mode)
{
	char path[PATH_MAX];

	if (snprintf(path, sizeof(path), "%s/%s%s", folder, name, ending) >= (int)sizeof(path))
		return NULL;
	return fopen(path, mode);
}

bool chart_files_copy_script(const char *from, const char *name, FILE *to)
{
	FILE *script = chart_files_open(from, name, ".gp", "re");
	char chunk[4096];
	size_t count;
	bool good = script != NULL;

	while (good && (count = fread(chunk, 1, sizeof(chunk), script)) > 0)
		good = fwrite(chunk, 1, count, to) == count;
	if (script)
		fclose(script);
	return good;
}

void chart_files_remove(const char *folder, const char *name)
{
	static const char *const endings[] = { "svg", "png", "txt", "words", "gp", "dat" };

	for (size_t i = 0; i < sizeof(endings) / sizeof(*endings); i++) {
		char path[PATH_MAX];

		if (snprintf(path, sizeof(path), "%s/%s.%s", folder, name, endings[i]) <
		    (int)sizeof(path))
			unlink(path);
	}
}

bool chart_files_is_drawn(const char *folder, const char *name, const char *ending)
{
	struct stat status;
	char path[PATH_MAX];

	return snprintf(path, sizeof(path), "%s/%s.%s", folder, name, ending) < (int)sizeof(path) &&
	       stat(path, &status) == 0 && status.st_size > 0;
}

bool chart_files_is_full(const char *folder)
{
	struct statvfs disk;

	return statvfs(folder, &disk) == 0 && disk.f_blocks > 0 && disk.f_bavail == 0;
}
