/* same_tree.h: compares JSON trees, to check dmonitor's JSON scanner against cJSON's parser. */
#ifndef DMONITOR_TEST_SAME_TREE_H
#define DMONITOR_TEST_SAME_TREE_H

#include <string.h>

#include "monitor/wire/wire_scan.h"

static inline bool same_string(const char *a, const char *b)
{
	return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

/* Stricter than cJSON_Compare(), which ignores order and small differences between numbers. */
static inline bool same_tree(const cJSON *a, const cJSON *b)
{
	for (; a != NULL && b != NULL; a = a->next, b = b->next)
		if (a->type != b->type || a->valuedouble != b->valuedouble ||
		    !same_string(a->string, b->string) ||
		    !same_string(a->valuestring, b->valuestring) || !same_tree(a->child, b->child))
			return false;
	return a == b;
}

static inline bool cjson_agrees(const struct dmonitor_document *document, const char *text,
                                size_t size_bytes)
{
	cJSON *expected = cJSON_ParseWithLength(text, size_bytes);
	const bool same = same_tree(document->root, expected);

	cJSON_Delete(expected);
	return same;
}

#endif
