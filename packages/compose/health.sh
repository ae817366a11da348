#!/bin/bash
# Stands in for the tools that health checks call. Each asks this container's cluster, and fails while it is not ready.
set -o pipefail
tool="${0##*/}"
control=http://127.0.0.1:8079/v1
get() { busybox wget -q -Y off -O - "$@"; }
# values PATH FIELD: prints that field of each object in a response of the control API.
values() { get "$control/$1" | tr '{' '\n' | sed -n "s/.*\"$2\": *\"\([^\"]*\)\".*/\1/p"; }
admin() { get "http://127.0.0.1:${PULSAR_PREFIX_webServicePort:-${webServicePort:-8080}}/admin/v2/$1"; }
refuse() {
  echo "wavetank: This image has '$tool' only for health checks. Run '$tool $*' in a container of the original image." >&2
  exit 2
}
as_lines() { tr -d '[]"' | awk 1 | tr , '\n'; }
# field NAME JSON: prints the first number, text or list of numbers with that name.
field() { [[ "$2" =~ \"$1\":\ *(\[([^]]*)|\"?([^[\",}]*)) ]] && echo "${BASH_REMATCH[2]}${BASH_REMATCH[3]}"; }

describe_topic() {
  local topic partition partitions
  topic=$(get "$control/topics/$1") || exit
  partitions=$(tr '{' '\n' <<<"$topic" | grep '"leader":')
  printf 'Topic: %s\tTopicId: %s\tPartitionCount: %s\tReplicationFactor: %s\n' "$1" "$(field topic_id "$topic")" \
    "$(wc -l <<<"$partitions")" "$(field replicas "$topic" | as_lines | wc -l)"
  while read -r partition; do
    printf '\tTopic: %s\tPartition: %s\tLeader: %s\tReplicas: %s\tIsr: %s\n' "$1" "$(field partition "$partition")" \
      "$(field leader "$partition")" "$(field replicas "$partition")" "$(field isr "$partition")"
  done <<<"$partitions"
}

# Kafka takes the name after --topic as a pattern.
list_topics() {
  local pattern='.*'
  [[ ! " $*" =~ \ --topic[\ =]([^ ]+) ]] || pattern="${BASH_REMATCH[1]//,/|}"
  values topics name | { grep -xE -- "$pattern" || true; }
}

create_or_describe() {
  local given=("$@") action="" topic="" fields="" configs="" may_exist="" topics
  while [ $# -gt 0 ]; do
    if [[ "$1" == --*=* ]]; then set -- "${1%%=*}" "${1#*=}" "${@:2}"; fi
    case "$1" in
      --create | --describe) action="$1" ;;
      --if-not-exists) may_exist=1 ;;
      --bootstrap-server | --command-config) shift ;;
      --topic) shift; topic="$1" ;;
      --partitions) shift; fields+=",\"partitions\":$1" ;;
      --replication-factor) shift; fields+=",\"replication_factor\":$1" ;;
      --config) shift; configs+=",\"${1%%=*}\":\"${1#*=}\"" ;;
      *) refuse "${given[@]}" ;;
    esac
    shift
  done
  [ -n "$action" ] || refuse "${given[@]}"
  topics=$(values topics name) || exit
  if [ "$action" = --describe ]; then
    for topic in ${topic:-$topics}; do describe_topic "$topic"; done
  elif [ -z "$may_exist" ] || ! grep -qxF -- "$topic" <<<"$topics"; then
    get --post-data "{\"name\":\"$topic\"$fields,\"configs\":{${configs#,}}}" "$control/topics" >/dev/null &&
      echo "Created topic $topic."
  fi
}

describe_quorum() {
  local quorum
  quorum=$(get "$control/quorum" | sed 's/\[.*\]//') && [ "$(field leader "$quorum")" -ge 0 ] || exit
  printf '%-24s%s\n' ClusterId: "$(values status cluster_id)" LeaderId: "$(field leader "$quorum")" \
    LeaderEpoch: "$(field epoch "$quorum")" HighWatermark: "$(field high_watermark "$quorum")"
}

case "${tool%.sh} $* " in
  "kafka-topics"*" --list "*) list_topics "$@" ;;
  "kafka-topics "*) create_or_describe "$@" ;;
  "kafka-metadata-quorum"*" describe --status "*) describe_quorum ;;
  "kafka-broker-api-versions "* | "cub kafka-ready "*) values addresses address ;;
  "kafka-cluster cluster-id "*) values status cluster_id | sed 's/^/Cluster ID: /' ;;
  "pulsar-admin"*" brokers healthcheck "*) admin brokers/health ;;
  "pulsar-admin"*" clusters list " | "pulsar-admin"*" tenants list ") admin "${*: -2:1}" | as_lines ;;
  "pulsar-admin"*" namespaces list "?*) admin "namespaces/${*: -1}" | as_lines ;;
  *) refuse "$@" ;;
esac
