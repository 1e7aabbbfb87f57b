/* old_tree_files.c: finds out where the files of an old tree came from, and which were read. */
#include "old_tree.h"

#include <fcntl.h>
#include <fts.h>
#include <string.h>
#include <sys/stat.h>

/* The access time of a file that has not been read. Even with relatime, a read replaces it. */
enum { UNREAD_TIME = OLD_TREE_COPY_TIME };

/* The modification time of a file with was_compiled. */
enum { COMPILED_TIME = OLD_TREE_REVISION_TIME - 2 };

const char *old_tree_relative(const char *directory, const char *path)
{
	const size_t length = strlen(directory);
	if (strncmp(path, directory, length) != 0)
		return NULL;
	if (path[length] == '\0')
		return ".";
	return path[length] == '/' ? path + length + 1 : NULL;
}

static struct old_file describe(const struct old_tree *tree, const FTSENT *entry)
{
	const struct timespec modified = entry->fts_statp->st_mtim;
	struct old_file file = { entry->fts_path, old_tree_relative(tree->path, entry->fts_path),
		                 OLD_FILE_BUILT, entry->fts_statp->st_atime != UNREAD_TIME,
		                 modified.tv_sec == COMPILED_TIME };

	if (modified.tv_sec == OLD_TREE_REVISION_TIME || file.was_compiled)
		file.origin = OLD_FILE_OF_REVISION;
	else if (modified.tv_sec == OLD_TREE_COPY_TIME)
		file.origin = OLD_FILE_COPIED;
	else if ((double)modified.tv_sec * 1e9 + (double)modified.tv_nsec >
	         (double)tree->built_at_ns)
		file.origin = OLD_FILE_OF_RUN;
	return file;
}

void old_tree_visit(const struct old_tree *tree,
                    void (*visit)(const struct old_file *file, void *context), void *context)
{
	char top[PATH_MAX];
	memcpy(top, tree->path, sizeof(top));
	FTS *walk = fts_open((char *[]){ top, NULL }, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
	if (walk == NULL)
		return;

	for (FTSENT *entry; (entry = fts_read(walk)) != NULL;) {
		if (strcmp(entry->fts_name, ".git") == 0) {
			(void)fts_set(walk, entry, FTS_SKIP);
		} else if (entry->fts_info == FTS_F) {
			const struct old_file file = describe(tree, entry);
			visit(&file, context);
		}
	}
	(void)fts_close(walk);
}

void old_tree_note_compiled(const struct old_file *file)
{
	const struct timespec times[] = { { .tv_nsec = UTIME_OMIT }, { .tv_sec = COMPILED_TIME } };
	(void)utimensat(AT_FDCWD, file->path, times, 0);
}

static void forget_read(const struct old_file *file, void *context)
{
	const struct timespec times[] = { { .tv_sec = UNREAD_TIME }, { .tv_nsec = UTIME_OMIT } };
	(void)context;
	if (file->was_read)
		(void)utimensat(AT_FDCWD, file->path, times, 0);
}

void old_tree_forget_reads(const struct old_tree *tree)
{
	old_tree_visit(tree, forget_read, NULL);
}
