#!/bin/bash
# The image's command. It also stands in for the start scripts of Kafka's and Pulsar's images, which a compose file may name.
serve=(/wavetank serve --listen 0.0.0.0)
# A client that outlives the container takes equal topic ids for the old topics, and keeps their epochs.
[[ " $*" == *" --seed"* ]] || serve+=(--seed "$SRANDOM")

serve_kafka() {
  local listeners="${KAFKA_LISTENERS:-$KAFKA_CFG_LISTENERS}"
  local names="${KAFKA_CONTROLLER_LISTENER_NAMES:-${KAFKA_CFG_CONTROLLER_LISTENER_NAMES:-CONTROLLER}}"
  # Health checks connect to the controller's port. Further brokers or controllers would need the same ports.
  if [[ ! " $*" =~ \ --(brokers|controller|port) && "$listeners" == *,* && ",${listeners// /}" =~ ,"${names%%,*}"://[^,]*:([0-9]+) ]]; then
    serve+=(--controller-port "${BASH_REMATCH[1]}")
  fi
  if [ -n "$(compgen -G '/docker-entrypoint-initdb.d/*')" ]; then
    echo "wavetank: warning: The scripts in /docker-entrypoint-initdb.d do not run. Create topics with '/run.sh --topic NAME'." >&2
  fi
  exec "${serve[@]}" --image kafka "$@"
}

case "${0##*/}" in
  entrypoint.sh) exec "$@" ;;
  apply-config-from-env.py) exit 0 ;;  # The program reads the variables itself.
  pulsar) ;;
  *) serve_kafka "$@" ;;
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
