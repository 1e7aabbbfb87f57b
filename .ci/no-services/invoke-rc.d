#!/bin/sh
# While install-packages runs, packages find this directory's programs before the system's. This one starts and stops nothing.
exit 0
