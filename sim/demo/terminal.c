/* terminal.c: see terminal.h. */
#include "terminal.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#define HIDE_CURSOR "\033[?25l"
#define SHOW_CURSOR "\033[?25h"

/* These change only while the signals are blocked. */
static bool taken;
static tcflag_t original_modes, quiet_modes;

/* With SIGTTOU blocked, a process that has just lost the terminal can still restore it. */
static sigset_t mask_signals(int how)
{
	sigset_t signals, before;
	sigemptyset(&signals);
	sigaddset(&signals, SIGTSTP);
	sigaddset(&signals, SIGQUIT);
	sigaddset(&signals, SIGTTOU);
	sigprocmask(how, &signals, &before);
	return before;
}

/* If stdout is gone, the next frame reports it. */
static void put(const char *sequence)
{
	const ssize_t written = write(STDOUT_FILENO, sequence, strlen(sequence));
	(void)written;
}

void terminal_restore(void)
{
	const sigset_t before = mask_signals(SIG_BLOCK);
	struct termios settings;

	if (taken) {
		/* A shell that already has the terminal back may have set its own modes. */
		if (tcgetattr(STDOUT_FILENO, &settings) == 0 && settings.c_lflag == quiet_modes) {
			settings.c_lflag = original_modes;
			tcsetattr(STDOUT_FILENO, TCSANOW, &settings);
		}
		put(SHOW_CURSOR);
		taken = false;
	}
	sigprocmask(SIG_SETMASK, &before, NULL);
}

/* The signal has its default action again, which it takes when this handler returns. */
static void on_signal(int number)
{
	const int error = errno;
	terminal_restore();
	raise(number);
	errno = error;
}

static void catch_once(int number)
{
	const struct sigaction action = { .sa_handler = on_signal,
		                          .sa_flags = (int)SA_RESETHAND | SA_RESTART };
	struct sigaction previous;
	if (sigaction(number, NULL, &previous) == 0 && previous.sa_handler == SIG_DFL)
		sigaction(number, &action, NULL);
}

bool terminal_begin_frame(void)
{
	struct termios settings;
	mask_signals(SIG_BLOCK);

	/* This fails if stdout is not the controlling terminal, in which case there are no jobs. */
	const pid_t foreground = tcgetpgrp(STDOUT_FILENO);
	if ((foreground > 0 && foreground != getpgrp()) ||
	    tcgetattr(STDOUT_FILENO, &settings) != 0) {
		terminal_restore();
		return false;
	}
	/* SIGSTOP cannot be caught, but a shell then resets the modes. */
	if (taken && settings.c_lflag == quiet_modes)
		return true;

	catch_once(SIGTSTP);
	catch_once(SIGQUIT);
	original_modes = settings.c_lflag;
	quiet_modes = settings.c_lflag &= ~(tcflag_t)(ECHO | ECHONL);
	tcsetattr(STDOUT_FILENO, TCSANOW, &settings);
	put(HIDE_CURSOR);
	taken = true;
	return true;
}

void terminal_end_frame(void)
{
	mask_signals(SIG_UNBLOCK);
}
