#!/bin/bash
# Stands in for the tools that health checks call. Each asks this container's cluster, and fails while it is not ready.
set -o pipefail
tool="${0##*/}"
get() { wget -q -Y off -O - "$1"; }
# values PATH FIELD: prints that field of each object in a response of the control API.
values() { get "http://127.0.0.1:8079/v1/$1" | tr '{' '\n' | sed -n "s/.*\"$2\": *\"\([^\"]*\)\".*/\1/p"; }
admin() { get "http://127.0.0.1:${PULSAR_PREFIX_webServicePort:-${webServicePort:-8080}}/admin/v2/$1"; }
refuse() {
  echo "wavetank: This image has '$tool' only for health checks. Run '$tool $*' in a container of the original image." >&2
  exit 2
}

case "${tool%.sh} $* " in
  "kafka-topics"*" --list "*) values topics name ;;
  "kafka-broker-api-versions "* | "cub kafka-ready "*) values addresses address ;;
  "kafka-cluster cluster-id "*) values status cluster_id | sed 's/^/Cluster ID: /' ;;
  "pulsar-admin"*" brokers healthcheck "*) admin brokers/health ;;
  "pulsar-admin"*" clusters list " | "pulsar-admin"*" tenants list ") admin "${*: -2:1}" | tr -d '[]"' | tr , '\n' ;;
  "curl "*)
    for word in "$@"; do
      [[ "$word" =~ ^(-[fsSL]+|--fail|--silent|--show-error)$ ]] && continue
      [[ "$word" != -* && -z "$url" ]] || refuse "$@"
      url="$word"
    done
    get "$url" ;;
  *) refuse "$@" ;;
esac
