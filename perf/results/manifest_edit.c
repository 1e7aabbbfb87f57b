/* manifest_edit.c: manifests that are there: read again, gone on with, compared, put together. */
#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include <cjson/cJSON.h>

#include "manifest.h"
#include "monitor/base/files.h"
#include "monitor/base/sentence.h"

int manifest_read(const char *path, struct cJSON **root)
{
	char *text = files_read(path);
	if (text == NULL)
		return errno;
	cJSON *read = cJSON_Parse(text);
	free(text);
	if (read == NULL)
		return EPROTO;
	*root = read;
	return 0;
}

static int read_in(const char *folder, cJSON **root)
{
	char path[PATH_MAX];
	return manifest_read(files_path(folder, MANIFEST_NAME, path), root);
}

int manifest_add_baseline(struct manifest *manifest, const char *program,
                          const struct provenance *provenance)
{
	cJSON *object = cJSON_AddObjectToObject(manifest->root, "baseline");
	bool good = object != NULL && cJSON_AddStringToObject(object, "program", program) != NULL &&
	            cJSON_AddStringToObject(object, "build_id", provenance->build_id) != NULL &&
	            cJSON_AddStringToObject(object, "commit", provenance->git_commit) != NULL &&
	            cJSON_AddBoolToObject(object, "dirty", provenance->git_dirty) != NULL;
	return good ? 0 : ENOMEM;
}

int manifest_set_rules(struct manifest *manifest, const struct manifest_baseline *rules)
{
	cJSON_DeleteItemFromObjectCaseSensitive(manifest->root, "against");
	cJSON *object = cJSON_AddObjectToObject(manifest->root, "against");
	const bool good =
	    cJSON_AddNumberToObject(object, "threshold_ratio", rules->threshold) != NULL &&
	    cJSON_AddNumberToObject(object, "alpha", rules->alpha) != NULL &&
	    cJSON_AddStringToObject(object, "metrics", rules->metrics) != NULL;
	return good ? 0 : ENOMEM;
}

int manifest_go_on(struct manifest *manifest, const char *folder)
{
	cJSON *before = NULL;
	int failure = read_in(folder, &before);
	if (failure != 0)
		return failure;
	cJSON *resumed = cJSON_GetObjectItemCaseSensitive(before, "resumed");
	if (resumed == NULL)
		resumed = cJSON_AddArrayToObject(before, "resumed");
	/* it is the same one, that is checked */
	cJSON_DeleteItemFromObjectCaseSensitive(manifest->root, "scenario");
	if (resumed == NULL || !cJSON_AddItemToArray(resumed, manifest->root)) {
		cJSON_Delete(before);
		return ENOMEM;
	}
	manifest->root = before;
	return 0;
}

/* One value of a group as text, to be freed; NULL where there is none. */
static char *value_of(const cJSON *root, const char *group, const char *name)
{
	const cJSON *object = cJSON_GetObjectItemCaseSensitive(root, group);
	const cJSON *value = cJSON_GetObjectItemCaseSensitive(object, name);
	return value != NULL ? cJSON_PrintUnformatted(value) : NULL;
}

void manifest_difference(const struct manifest *manifest, const char *folder, const char *group,
                         const char *const *names, char *text, size_t room_bytes)
{
	cJSON *there = NULL;
	text[0] = '\0';
	if (read_in(folder, &there) != 0)
		return;
	for (size_t i = 0; names[i] != NULL && text[0] == '\0'; i++) {
		char *theirs = value_of(there, group, names[i]);
		char *ours = value_of(manifest->root, group, names[i]);
		if (theirs != NULL && ours != NULL && strcmp(theirs, ours) != 0)
			sentence(text, room_bytes, "%s was %s and is now %s", names[i], theirs,
			         ours);
		cJSON_free(theirs);
		cJSON_free(ours);
	}
	cJSON_Delete(there);
}

/* Add what is in ${folder} to ${merged}. */
static int add_part(cJSON *merged, const char *folder)
{
	cJSON *part = cJSON_CreateObject();
	cJSON *manifest = NULL;
	int failure = read_in(folder, &manifest);
	if (failure == 0 && (cJSON_AddStringToObject(part, "folder", folder) == NULL ||
	                     !cJSON_AddItemToObject(part, "manifest", manifest))) {
		cJSON_Delete(manifest);
		failure = ENOMEM;
	}
	if (failure == 0 && !cJSON_AddItemToArray(merged, part))
		failure = ENOMEM;
	if (failure != 0)
		cJSON_Delete(part);
	return failure;
}

int manifest_merge(const char *const *folders, size_t count, const char *output,
                   char error[MANIFEST_ERROR_BYTES])
{
	struct manifest manifest = { NULL };
	const char *at = folders[0];
	int failure = read_in(at, &manifest.root);
	cJSON *merged = NULL;
	if (failure == 0)
		merged = cJSON_AddArrayToObject(manifest.root, "merged");
	for (size_t i = 0; i < count && failure == 0; i++) {
		at = folders[i];
		failure = merged != NULL ? add_part(merged, at) : ENOMEM;
	}
	if (failure != 0)
		sentence(error, MANIFEST_ERROR_BYTES, "%s/" MANIFEST_NAME ": %s", at,
		         failure == EPROTO ? "not a valid manifest" : strerror(failure));
	else
		failure = manifest_write(&manifest, output, error);
	cJSON_Delete(manifest.root);
	return failure;
}
