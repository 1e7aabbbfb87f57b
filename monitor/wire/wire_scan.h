/* wire_scan.h: strict parsing of a message into a tree of cJSON nodes.
 *
 * The scanner validates every message, and builds the tree in the same pass. cJSON builds the tree
 * instead only if the message has an escape sequence, a number other than 1 to 15 digits, or more
 * than DMONITOR_SCANNED_NODES values. */
#ifndef DMONITOR_WIRE_SCAN_H
#define DMONITOR_WIRE_SCAN_H

#include <stddef.h>

#include <cjson/cJSON.h>

enum { DMONITOR_SCANNED_NODES = 48 };

/* Owns the strings of a document, and can outlive the document. */
struct dmonitor_strings;

/* Needs no initialisation. It points into itself, so it must not be copied. */
struct dmonitor_document {
	const cJSON *root; /* prev and valueint of the nodes may be unset */
	struct dmonitor_strings *strings;
	const char *fault; /* describes the syntax error, if any */
	size_t fault_at;
	cJSON nodes[DMONITOR_SCANNED_NODES];
};

/**
 * dmonitor_document_parse(document, text, size_bytes):
 * Parse ${text}. The ${document} keeps no pointer to it.
 *
 * Owns     on success the caller frees ${document}->strings, which also invalidates the tree.
 * Errors   EPROTO  ${text} is not strict JSON; see ${document}->fault
 *          ENOMEM
 */
int dmonitor_document_parse(struct dmonitor_document *document, const char *text,
                            size_t size_bytes);
void dmonitor_strings_free(struct dmonitor_strings **strings);

#endif
