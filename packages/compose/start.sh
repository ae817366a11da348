#!/bin/bash
# Stands in for the start scripts of Kafka's and Pulsar's images, which a compose file's `command` may name.
serve=(/wavetank serve --listen 0.0.0.0 --control-port 8079)
# A client that outlives the container takes equal topic ids for the old topics, and keeps their epochs.
[[ " $*" == *" --seed"* ]] || serve+=(--seed "$SRANDOM")
case "${0##*/}" in
  entrypoint.sh) exec "$@" ;;
  apply-config-from-env.py) exit 0 ;;  # The program reads the variables itself.
  pulsar) ;;
  *) exec "${serve[@]}" --image kafka "$@" ;;
esac

if [ "$1" != standalone ]; then
  echo "wavetank: 'pulsar $1' needs Pulsar's own image. One 'pulsar standalone' replaces all services of a cluster." >&2
  exit 2
fi
while shift && [ $# -gt 0 ]; do
  if [[ "$1" == --*=* ]]; then set -- "${1%%=*}" "${1#*=}" "${@:2}"; fi
  case "$1" in
    -a | --advertised-address) shift; export PULSAR_PREFIX_advertisedAddress="$1" ;;
    -c | --config) shift; export PULSAR_STANDALONE_CONF="$1" ;;
    -nfw | --no-functions-worker | -nss | --no-stream-storage | --wipe-data) ;;
    *) echo "wavetank: warning: The argument '$1' of 'pulsar standalone' has no effect." >&2 ;;
  esac
done
exec "${serve[@]}" --image pulsar
