/* history_reader.c: reads what clients recorded of their calls. */
#include "history_reader.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "monitor/base/files.h"
#include "monitor/record/record_fields.h"

int history_reader_open(struct history_reader *reader, const char *path)
{
	struct stat status;

	*reader = (struct history_reader){ .path = path, .file = fopen(path, "r") };
	if (reader->file == NULL)
		return errno;
	if (fstat(fileno(reader->file), &status) == 0 && S_ISDIR(status.st_mode)) {
		history_reader_close(reader);
		return EISDIR;
	}
	return 0;
}

void history_reader_close(struct history_reader *reader)
{
	if (reader->file != NULL)
		fclose(reader->file);
	free(reader->text);
	*reader = (struct history_reader){ .path = reader->path };
}

static const char *read_line(struct record_value object, struct history_line *line)
{
	static const char *const phases[] = { "invoke", "ok", "fail", "info", NULL };
	static const char *const ops[] = { "connect", "disconnect",  "enter",          "exit",
		                           "wait",    "signal",      "broadcast",      "check",
		                           "close",   "undo_signal", "undo_broadcast", NULL };
	const int phase = record_word(record_field(object, "phase"), phases);
	const int op = record_word(record_field(object, "op"), ops);

	*line =
	    (struct history_line){ .phase = (enum history_phase)phase, .op = (enum history_op)op };
	if (phase < 0 || op < 0 || !record_integer(record_field(object, "t_ns"), &line->t_ns) ||
	    record_string(record_field(object, "client"), line->client, sizeof(line->client)) < 0)
		return "invalid history line: t_ns, client, phase and op are required";
	record_integer(record_field(object, "levels"), &line->levels);
	record_token(record_field(object, "token"), &line->token);
	if (record_string(record_field(object, "monitor"), line->monitor, sizeof(line->monitor)) <
	        0 &&
	    op >= HISTORY_ENTER)
		return "the history line has no valid \"monitor\" field";
	record_string(record_field(object, "condition"), line->condition, sizeof(line->condition));
	record_string(record_field(object, "boot"), line->boot, sizeof(line->boot));
	record_string(record_field(object, "server"), line->server, sizeof(line->server));
	return NULL;
}

int history_reader_next(struct history_reader *reader, struct history_line *line,
                        const char **fault)
{
	enum { MAX_LINE_BYTES = 16 << 20 };
	const ssize_t length =
	    files_read_until(reader->file, '\n', MAX_LINE_BYTES, &reader->text, &reader->text_room);
	struct record_value object;

	if (length == 0 || (length > 0 && reader->text[length - 1] != '\n'))
		return 0;
	reader->number++;
	if (length < 0) {
		*fault = errno == EFBIG ? "invalid history line: it is longer than 16 MiB"
		                        : strerror(errno);
		return -1;
	}
	object = record_object(reader->text, (size_t)length, fault);
	if (object.text != NULL)
		*fault = read_line(object, line);
	return *fault == NULL ? 1 : -1;
}
