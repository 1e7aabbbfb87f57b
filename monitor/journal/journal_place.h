/* journal_place.h: where a server keeps its journal if the operator names none. */
#ifndef DMONITOR_JOURNAL_PLACE_H
#define DMONITOR_JOURNAL_PLACE_H

#include "monitor/wire/endpoint.h"

/* Whether clients can find a restarted server at ${endpoint}: it has a fixed port or a file. */
bool journal_place_suits(const struct endpoint *endpoint);

/**
 * journal_place_choose(endpoint, path, sentence):
 * Choose the default journal of the server at ${endpoint}, and create its directory. The caller
 * frees *${path}.
 * Errors   an errno value, with each place's fault in ${sentence}
 */
int journal_place_choose(const struct endpoint *endpoint, char **path, char *sentence);

#endif
