/* json_text.h: converts between cJSON trees and valid JSON text, whatever bytes the strings hold.
 *
 * A path need not be UTF-8, but JSON must be. An invalid byte 0xXY is therefore written as the
 * private-use character U+EFXY, and so is each byte of a real character from U+EF80 to U+EFFF.
 * Reading restores the bytes, so a stored path still names its file. */
#ifndef DMONITOR_JSON_TEXT_H
#define DMONITOR_JSON_TEXT_H

struct cJSON;

/* Returns the text, which the caller frees, or NULL if memory runs out. */
char *json_text_print(const struct cJSON *root, bool indented);

/* Parse ${text}, which is overwritten. Returns NULL if it is not JSON. */
struct cJSON *json_text_parse(char *text);

#endif
