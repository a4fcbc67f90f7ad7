#!/bin/bash
# The tutorial names tests/brokers/start-*.sh and stop.sh. Each is a link to this script, which runs its namesake in tests/support.
exec "$(dirname "$0")/../support/${0##*/}" "$@"
