/* revision.c: see revision.h. */
#include "revision.h"

#include <errno.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "monitor/base/child.h"
#include "monitor/base/sentence.h"

enum { SHORT_DIGITS = 8, WORDS_MAX = 5 };

/* Run git in ${directory}. ${line} gets the first line of its output, or of its error. */
static bool ask_git(const char *directory, const char *const words[WORDS_MAX], char line[PATH_MAX])
{
	const char *arguments[4 + WORDS_MAX + 1] = { "git", "--no-optional-locks", "-C",
		                                     directory };
	memcpy((void *)&arguments[4], (const void *)words, WORDS_MAX * sizeof(*words));
	if (child_first_line(arguments, line, PATH_MAX) == 0)
		return true;

	char *output;
	(void)child_capture(&(struct child_program){ .arguments = arguments }, true, &output);
	const char *text = output != NULL ? output : "cannot run git";
	sentence(line, PATH_MAX, "%.*s", (int)strcspn(text, "\n"), text);
	free(output);
	return false;
}

static bool find_repository(const char *path, char line[PATH_MAX])
{
	char copy[PATH_MAX];
	struct stat status;
	const bool is_directory = stat(path, &status) == 0 && S_ISDIR(status.st_mode);
	sentence(copy, sizeof(copy), "%s", path);
	return ask_git(is_directory ? copy : dirname(copy),
	               (const char *[WORDS_MAX]){ "rev-parse", "--show-toplevel" }, line);
}

static bool find_commit(const char *repository, const char *name, char line[PATH_MAX])
{
	char commit[PATH_MAX];
	if (!ask_git(repository,
	             (const char *[WORDS_MAX]){ "rev-parse", "--verify", "--end-of-options", name },
	             line))
		return false;

	sentence(commit, sizeof(commit), "%s^{commit}", line);
	return *line != '^' &&
	       ask_git(repository, (const char *[WORDS_MAX]){ "rev-parse", "--verify", commit },
	               line);
}

static int explain_absence(const char *repository, char error[REVISION_ERROR_BYTES])
{
	char line[PATH_MAX];
	(void)ask_git(repository,
	              (const char *[WORDS_MAX]){ "rev-parse", "--is-shallow-repository" }, line);
	return sentence(
	    error, REVISION_ERROR_BYTES, "the repository %s has no such commit%s", repository,
	    strcmp(line, "true") == 0 ? "; it is a shallow clone, so fetch more history" : "");
}

int revision_find(const char *name, const char *path, struct revision *revision,
                  char error[REVISION_ERROR_BYTES])
{
	/* A git hook sets these. They would direct the old tree's commands to the user's
	 * repository.
	 */
	unsetenv("GIT_DIR");
	unsetenv("GIT_WORK_TREE");
	unsetenv("GIT_INDEX_FILE");

	char line[PATH_MAX], first[PATH_MAX];
	if (find_repository(path, first))
		memcpy(line, first, sizeof(line));
	else if (!find_repository(".", line))
		return sentence(error, REVISION_ERROR_BYTES, "git cannot look it up (%s)", first);
	if (realpath(line, revision->repository) == NULL)
		return sentence(error, REVISION_ERROR_BYTES, "%s: %s", line, strerror(errno));
	if (!find_commit(revision->repository, name, line))
		return explain_absence(revision->repository, error);

	sentence(revision->commit, sizeof(revision->commit), "%s", line);
	if (strncmp(line, name, strlen(name)) == 0)
		sentence(revision->name, REVISION_NAME_BYTES, "commit %.*s", SHORT_DIGITS, line);
	else
		sentence(revision->name, REVISION_NAME_BYTES, "%.200s (%.*s)", name, SHORT_DIGITS,
		         line);
	return 0;
}

void revision_describe(const char *name, const char *path, char text[REVISION_NAME_BYTES])
{
	char repository[PATH_MAX], commit[PATH_MAX], change[PATH_MAX];
	sentence(text, REVISION_NAME_BYTES, "%s", name);
	if (!find_repository(path, repository) || !find_commit(repository, "HEAD", commit))
		return;

	const bool known = ask_git(
	    repository,
	    (const char *[WORDS_MAX]){ "status", "--porcelain", "--untracked-files=no" }, change);
	sentence_append(text, REVISION_NAME_BYTES, " (%.*s%s)", SHORT_DIGITS, commit,
	                known && *change != '\0' ? ", modified" : "");
}
