#!/bin/sh
# Register a new init script as disabled. A script that already has links keeps them.
PATH=${PATH#*"${0%/*}":}

[ "${2:-}" != defaults ] || set -- "$1" defaults-disabled
exec update-rc.d "$@"
