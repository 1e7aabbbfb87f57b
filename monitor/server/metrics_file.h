/* metrics_file.h: the file of --metrics, for the node exporter's textfile collector. */
#ifndef DMONITOR_METRICS_FILE_H
#define DMONITOR_METRICS_FILE_H

#include "metrics.h"

struct metrics_file {
	const char *path;
	FILE *written;  /* the file last written, kept locked to show that this server is running */
	int64_t due_ns; /* time of the next write, unless role or ready changes */
	int64_t role, ready; /* their values at the last write */
	int error;           /* errno value of the last write; it has been reported */
};

/* Initialise ${file}. If ${path} cannot be written, only log that: the server still runs. */
void metrics_file_init(struct metrics_file *file, const char *path);

/* Replace the file atomically, if that is due. */
void metrics_file_update(struct metrics_file *file, const struct metrics_sample *sample);

/* Remove the file, unless another server has replaced it. */
void metrics_file_fini(struct metrics_file *file);

#endif
