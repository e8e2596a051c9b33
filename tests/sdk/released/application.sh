#!/bin/sh
# The application of the frozen programs: application.sh ADDRESS keys|retry [KCAT OPTION...]
set -eu
address=$1 action=$2
shift 2
if [ "$action" = keys ]; then
    seq -f %g:other 0 9 | kcat -b "$address" -P -t prices -K: "$@"
    exit
fi

# Since librdkafka 2.3, a second setting limits the backoff.
if kcat -X list | grep -q retry.backoff.max.ms; then
    set -- -X retry.backoff.max.ms=5000
fi
echo lamp | kcat -b "$address" -P -t orders -X retry.backoff.ms=5000 "$@"
