/* draft.c: replaces a file completely or not at all. */
#include "draft.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "monitor/base/files.h"
#include "monitor/base/sentence.h"

#define FILE_NAME "file"

int draft_open(struct draft *draft, const char *target)
{
	char parent[PATH_MAX], path[PATH_MAX];
	struct stat old;
	*draft = (struct draft){ .file = NULL };
	if (snprintf(draft->target, PATH_MAX, "%s", target) >= PATH_MAX)
		return ENAMETOOLONG;

	sentence(parent, sizeof(parent), "%.*s.", (int)(basename(target) - target), target);
	int failure = temp_dir_make(parent, DRAFT_FOLDER_NAME, &draft->folder);
	if (failure != 0)
		return failure;
	draft->file = fopen(files_path(draft->folder->path, FILE_NAME, path), "wxe");
	if (draft->file == NULL) {
		failure = errno;
		temp_dir_remove(&draft->folder);
	} else if (lstat(target, &old) == 0 && S_ISREG(old.st_mode)) {
		/* Not every user or file system can do these. */
		(void)!fchown(fileno(draft->file), (uid_t)-1, old.st_gid);
		(void)fchmod(fileno(draft->file), old.st_mode & ACCESSPERMS);
	}
	return failure;
}

int draft_open_chosen(struct draft *draft, const char *target)
{
	char real[PATH_MAX];
	struct stat status;
	if (lstat(target, &status) != 0)
		return draft_open(draft, target);
	if (realpath(target, real) != NULL && stat(real, &status) == 0 && S_ISREG(status.st_mode))
		return draft_open(draft, real);

	*draft = (struct draft){ .file = fopen(target, "we") };
	return draft->file != NULL ? 0 : errno;
}

int draft_commit(struct draft *draft)
{
	char path[PATH_MAX];
	int failure = files_close(draft->file);
	if (failure == 0 && draft->folder != NULL &&
	    rename(files_path(draft->folder->path, FILE_NAME, path), draft->target) != 0)
		failure = errno;
	temp_dir_remove(&draft->folder);
	return failure;
}

void draft_discard(struct draft *draft)
{
	fclose(draft->file);
	temp_dir_remove(&draft->folder);
}

int draft_write_line(const char *target, const char *text)
{
	struct draft draft;
	const int failure = draft_open(&draft, target);
	if (failure != 0)
		return failure;
	fprintf(draft.file, "%s\n", text);
	return draft_commit(&draft);
}
