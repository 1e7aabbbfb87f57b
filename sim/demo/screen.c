/* screen.c: the demo's stdout. */
#include "screen.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "monitor/base/standard_output.h"
#include "sim/process/interrupt.h"
#include "terminal.h"

/* What every terminal of the last decades understands (ECMA-48). */
#define CURSOR_UP  "\033[%zuA\r"
#define CLEAR_LINE "\033[K"

enum { COLUMNS = 80, LINE_BYTES = 128 };

/* How many lines a terminal on stdout has; 0 if there is none that will do. */
static size_t terminal_lines(void)
{
	const char *kind = getenv("TERM");
	struct winsize size;

	if (!isatty(STDOUT_FILENO) || kind == NULL || strcmp(kind, "dumb") == 0)
		return 0;
	if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col < COLUMNS)
		return 0;
	return size.ws_row;
}

int screen_init(struct screen *screen, bool plain, const struct picture *picture)
{
	const size_t lines = terminal_lines();
	const size_t too_few = picture->monitor != NULL ? PICTURE_MONITOR_MIN_LINES : 0;

	*screen = (struct screen){ .plain = plain || lines <= too_few, .picture = *picture };
	if (screen->plain)
		return 0;
	screen->max_lines = lines - 1;
	/* Two groups of workers, the buffer and the blank lines around it. */
	screen->text_bytes = (lines + 8) * LINE_BYTES;
	if ((screen->text = malloc(screen->text_bytes)) == NULL)
		return ENOMEM;
	return 0;
}

static void draw(struct screen *screen)
{
	const char *line = screen->text;

	if (screen->drawn > 0)
		printf(CURSOR_UP, screen->drawn);
	screen->drawn =
	    picture_render(&screen->picture, screen->max_lines, screen->text, screen->text_bytes);
	while (*line != '\0') {
		const size_t length = strcspn(line, "\n");

		printf("%.*s" CLEAR_LINE "\n", (int)length, line);
		line += length + 1;
	}
}

/* Returns whether ${line} differs from the one last ${shown}. Plain output then gets the line. */
static bool update(bool plain, char shown[SCREEN_MONITOR_BYTES], const char *line)
{
	if (strcmp(line, shown) == 0)
		return false;
	strcpy(shown, line);
	if (plain)
		puts(line);
	return true;
}

static int show(struct screen *screen, struct history *history, bool plain)
{
	struct picture *picture = &screen->picture;
	struct history_event event;
	char line[SCREEN_MONITOR_BYTES];
	bool changed = screen->drawn == 0;

	picture_describe_kill(&picture->kill, line, sizeof(line));
	changed |= update(plain, screen->kill, line);
	while (history_next(history, &event)) {
		changed = true;
		picture_apply(picture, &event);
		if (plain) {
			picture_describe(&event, history->queue ? 0 : history->capacity, line,
			                 sizeof(line));
			puts(line);
		}
	}
	if (picture->monitor != NULL) {
		if (picture->queue)
			picture_describe_queue(picture, line, sizeof(line));
		else
			picture_describe_monitor(picture->monitor, line, sizeof(line));
		changed |= update(plain, screen->monitor, line);
	}
	if (changed && !plain)
		draw(screen);
	return standard_output_flush() == 0 ? 0 : EIO;
}

int screen_show(struct screen *screen, struct history *history)
{
	if (screen->plain)
		return show(screen, history, true);

	const bool foreground = terminal_begin_frame();
	/* The shell may have written below the previous frame. */
	if (interrupt_was_suspended() || !foreground)
		screen->drawn = 0;
	const int error = show(screen, history, !foreground);
	terminal_end_frame();
	return error;
}

void screen_fini(struct screen *screen)
{
	terminal_restore();
	free(screen->text);
	screen->text = NULL;
}
