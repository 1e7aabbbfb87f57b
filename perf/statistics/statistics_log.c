/* statistics_log.c: Student's t test and confidence interval for a ratio, using logarithms. */
#include <math.h>

#include <gsl/gsl_cdf.h>

#include "statistics.h"

/* Returns the mean of the logarithms, and adds their squared deviations to *${squares}. */
static double log_mean(const double *values, size_t count, double *squares)
{
	double sum = 0.0;
	for (size_t i = 0; i < count; i++)
		sum += values[i] > 0.0 ? log(values[i]) : NAN;
	const double mean = sum / (double)count;
	for (size_t i = 0; i < count; i++)
		*squares += pow(log(values[i]) - mean, 2);
	return mean;
}

struct statistics_shift statistics_shift(const double *base, size_t base_count, const double *new,
                                         size_t new_count)
{
	struct statistics_shift shift = { NAN, NAN, base_count, new_count, false };
	double squares = 0.0;
	if (base_count < 2 || new_count < 2)
		return shift;
	const double from = log_mean(base, base_count, &squares);
	shift.mean = log_mean(new, new_count, &squares) - from;
	shift.deviation = sqrt(squares / (double)(base_count + new_count - 2));
	return shift;
}

/* Sum the squared deviations of the logarithms. ${inner} is a sorted sample without its minimum and
 * maximum; each of those is replaced by a copy of its neighbour (winsorising). */
static double winsorised_squares(const double *inner, size_t count)
{
	double squares = 0.0;
	const double mean = log_mean(inner, count, &squares);
	const double low = log(inner[0]) - mean;
	const double high = log(inner[count - 1]) - mean;
	return squares + low * low + high * high - pow(low + high, 2) / (double)(count + 2);
}

struct statistics_shift statistics_shift_trimmed(const double *base, size_t base_count,
                                                 const double *new, size_t new_count)
{
	if (base_count < STATISTICS_TRIM_MIN || new_count < STATISTICS_TRIM_MIN)
		return (struct statistics_shift){ NAN, NAN, base_count, new_count, false };
	struct statistics_shift shift =
	    statistics_shift(base + 1, base_count - 2, new + 1, new_count - 2);
	shift.deviation = sqrt((winsorised_squares(base + 1, shift.base_count) +
	                        winsorised_squares(new + 1, shift.new_count)) /
	                       (double)(shift.base_count + shift.new_count - 2));
	return shift;
}

static double standard_error(const struct statistics_shift *shift, double min_deviation)
{
	const double of_base = shift->paired ? 0.0 : 1.0 / (double)shift->base_count;
	return fmax(shift->deviation, min_deviation) *
	       sqrt(of_base + 1.0 / (double)shift->new_count);
}

/* Assume that both samples have the smaller size, which is conservative if the variances differ. */
static double degrees_of_freedom(const struct statistics_shift *shift)
{
	const double samples = shift->paired ? 1.0 : 2.0;
	return samples * (fmin((double)shift->base_count, (double)shift->new_count) - 1.0);
}

double statistics_shift_test(const struct statistics_shift *shift, double min_deviation)
{
	const double t = fabs(shift->mean) / standard_error(shift, min_deviation);
	return isfinite(t) ? 2.0 * gsl_cdf_tdist_Q(t, degrees_of_freedom(shift)) : NAN;
}

void statistics_shift_interval(const struct statistics_shift *shift, double level, double *low,
                               double *high)
{
	double margin = NAN;
	if (!isnan(shift->mean))
		margin = gsl_cdf_tdist_Qinv((1.0 - level) / 2.0, degrees_of_freedom(shift)) *
		         standard_error(shift, 0.0);
	*low = exp(shift->mean - margin);
	*high = exp(shift->mean + margin);
}
