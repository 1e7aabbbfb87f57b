/* command_metrics.c: the server's counters as Prometheus reads them. */
#include "../server/metrics.h"
#include "commands.h"
#include "question.h"

int command_metrics(const struct command_line *line)
{
	struct question *question = question_open(line);
	cJSON *answer = question == NULL ? NULL : question_ask_of(question, "STATUS", "", NULL);
	const int status = question_close(&question);

	if (answer == NULL)
		return status;
	metrics_print(stdout, answer);
	cJSON_Delete(answer);
	return 0;
}
