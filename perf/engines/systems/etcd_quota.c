/* etcd_quota.c: watches etcd's database size, and stops a run well before the storage quota. */
#include "etcd_quota.h"

#include <errno.h>
#include <sys/param.h>

#include "monitor/base/clock.h"
#include "monitor/base/sentence.h"
#include "statistic.h"

enum { REVISION_BYTES = 256, MIB = 1 << 20 };

/* How stale etcd's reported size may be. It is updated on commit, by default every 100 ms. */
#define LAG_NS (200 * DMONITOR_NS_PER_MS)

void etcd_quota_init(struct etcd_quota *quota, const struct engine_setup *setup,
                     struct etcd_http *http)
{
	const struct factors *factors = setup->factors;
	const int64_t writers = setup->monitors.step == 0
	                            ? MAX(factors->producers, factors->consumers)
	                            : factors->processes;
	*quota = (struct etcd_quota){ .http = engine_is_private(setup) ? NULL : http,
		                      .writers = (double)MAX(writers, 1) };
}

int etcd_quota_spend(struct etcd_quota *quota, size_t request_bytes, char *error,
                     size_t error_bytes)
{
	const double bytes = (double)request_bytes + REVISION_BYTES;
	const char *metrics;
	quota->recent_bytes += bytes;
	quota->share_bytes -= bytes;
	if (quota->http == NULL || quota->share_bytes >= 0)
		return 0;
	const int failure = etcd_http_get(quota->http, "metrics", &metrics);
	if (failure != 0)
		return failure;
	const double limit = statistic_of(metrics, "\netcd_server_quota_backend_bytes ");
	const double file = statistic_of(metrics, "\netcd_mvcc_db_total_size_in_bytes ");
	const double used = statistic_of(metrics, "\netcd_mvcc_db_total_size_in_use_in_bytes ");
	/* Keep the used pages under 1/2 of the quota. The whole file may reach 3/4, because etcd
	 * can usually reuse its free pages. */
	const double room =
	    MIN(limit / 2 - used, limit * 3 / 4 - file) - quota->writers * quota->recent_bytes;
	if (dmonitor_clock_now_ns() - quota->recent_ns > LAG_NS) {
		quota->recent_ns = dmonitor_clock_now_ns();
		quota->recent_bytes = bytes;
	}
	quota->share_bytes = room / (8 * quota->writers);
	if (limit < 0) /* the operator has disabled the quota */
		quota->http = NULL;
	if (limit < 0 || (room > 0 && file > 0))
		return 0;
	if (limit == 0 || file == 0)
		sentence(error, error_bytes,
		         "etcd's /metrics does not report its size and quota, so the run could "
		         "fill it; connect to a member directly");
	else
		sentence(error, error_bytes,
		         "stopped so that etcd stays writable: the run would fill more than half "
		         "of its quota of %.0f MiB (%.0f MiB are allocated); write less, or "
		         "compact and defragment etcd",
		         limit / MIB, file / MIB);
	return ENOTSUP;
}
