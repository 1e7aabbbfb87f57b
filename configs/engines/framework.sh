#!/bin/sh
# framework.sh ADAPTER ROLE: run a framework's adapter, or name the missing package. Status 127 means "not supported".
# ADAPTER is a path, because the engine's digest covers only the scripts that its command names.
name=$(basename "${1%_worker.*}")

case $name in
celery | rq)
	# Prefer the active environment to the system's packages.
	for python in ${VIRTUAL_ENV:+"$VIRTUAL_ENV/bin/python"} python3 /usr/bin/python3; do
		"$python" -c "from importlib.util import find_spec; exit(not (find_spec('$name') and find_spec('redis')))" 2>/dev/null &&
			exec "$python" "$@"
	done
	echo "install the packages python3-$name and python3-redis"
	;;
sidekiq)
	ruby -e 'gem "sidekiq"' 2>/dev/null && exec ruby "$@"
	echo "install the package ruby-sidekiq"
	;;
bullmq)
	if ! node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' 2>/dev/null; then
		echo "install Node.js 26 or later"
		exit 127
	fi
	(cd "$(dirname "$1")" && node -e 'require.resolve("bullmq"), require.resolve("ioredis")') 2>/dev/null &&
		exec node "$@"
	echo "run npm install --prefix DIR bullmq@6.9.14 ioredis@6.2.0 and set NODE_PATH=DIR/node_modules (an absolute path)"
	;;
*)
	echo "unknown adapter \"$1\": expected celery_worker.py, rq_worker.py, sidekiq_worker.rb or bullmq_worker.js"
	exit 2
	;;
esac
exit 127
