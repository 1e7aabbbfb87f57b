/* command_metrics.c: the server's metrics as Prometheus reads them. */
#include "monitor/server/metrics.h"
#include "commands.h"
#include "question.h"

int command_metrics(const struct command_line *line)
{
	struct question question = question_open(line);
	cJSON *answer = question_ask_of(&question, "STATUS", "view", "metrics");
	const int status = question_close(&question);

	if (answer == NULL)
		return status;
	/* A server older than 0.3.0 ignores the view and sends its counters. */
	if (answer_member(answer, "metrics") != NULL)
		fputs(answer_text(answer, "metrics"), stdout);
	else
		metrics_print(stdout, answer);
	cJSON_Delete(answer);
	return 0;
}
