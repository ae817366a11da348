#!/bin/bash
# Stands in for curl, nc and wget, with the options that health checks use and Debian's BusyBox lacks.
tool="${0##*/}"
refuse() {
  echo "wavetank: This image has '$tool' only for health checks, and without '$1'." >&2
  exit 2
}

# split_options LETTERS WORD…: puts each option and each value into a word of its own. These letters take a value.
split_options() {
  local word
  words=()
  for word in "${@:2}"; do
    while [[ "$word" == -[!"$1"-]?* ]]; do words+=("${word:0:2}") word="-${word:2}"; done
    case "$word" in
      --*=*) words+=("${word%%=*}" "${word#*=}") ;;
      -[!-]?*) words+=("${word:0:2}" "${word:2}") ;;
      *) words+=("$word") ;;
    esac
  done
}

# within SECONDS COMMAND…: BusyBox's timeout would leave a zombie at each check, because process 1 reaps none.
within() {
  local job timer ended code
  [ "${1:-0}" != 0 ] || { "${@:2}"; return; }
  "${@:2}" &
  job=$!
  sleep "$1" &
  timer=$!
  wait -n -p ended "$job" "$timer"
  code=$?
  kill -KILL "$job" "$timer"
  wait
  [ "$ended" != "$timer" ] || return 28
  return "$code"
} 2>/dev/null

run_nc() {
  local limit_s="" is_scan="" is_verbose="" rest=()
  split_options wqpief "$@"
  set -- "${words[@]}"
  while [ $# -gt 0 ]; do
    case "$1" in
      -z) is_scan=1 ;;
      -v) is_verbose=1 ;;
      -4 | -n) ;;
      -w) shift; limit_s="$1" ;;
      -e) rest+=("$@"); break ;;
      *) rest+=("$1") ;;
    esac
    shift
  done
  [ -n "$is_scan" ] || exec busybox nc ${limit_s:+-w "$limit_s"} "${rest[@]}"
  [ ${#rest[@]} = 2 ] || refuse "-z ${rest[*]}"
  busybox nc ${limit_s:+-w "$limit_s"} "${rest[@]}" -e /bin/true || exit 1
  [ -z "$is_verbose" ] || echo "Connection to ${rest[*]} port [tcp/*] succeeded!" >&2
}

run_wget() {
  local limit_s="" rest=()
  split_options OoPUYTtn "$@"
  set -- "${words[@]}"
  while [ $# -gt 0 ]; do
    case "$1" in
      -n) shift; [ "$1" = v ] || refuse "-n$1" ;;
      -T | --timeout) shift; limit_s="$1" ;;
      *) rest+=("$1") ;;
    esac
    shift
  done
  [ -n "$limit_s" ] || exec busybox wget "${rest[@]}"
  within "$limit_s" busybox wget "${rest[@]}"
}

run_curl() {
  local limit_s="" url="" output=- fails="" is_head="" format="" options=() log code status
  split_options omwHX "$@"
  set -- "${words[@]}"
  while [ $# -gt 0 ]; do
    case "$1" in
      -s | --silent | -S | --show-error | -L | --location | -k | --insecure | -4) ;;
      -f | --fail) fails=1 ;;
      -I | --head) is_head=1 ;;
      -o | --output) shift; output="$1" ;;
      -m | --max-time) shift; limit_s="$1" ;;
      --connect-timeout) shift; limit_s="${limit_s:-$1}" ;;
      -H | --header) shift; options+=(--header "$1") ;;
      -X | --request) shift; [ "$1" = GET ] || refuse "-X $1" ;;
      -w | --write-out) shift; format="$1"; [[ "${format//'%{http_code}'/}" != *'%{'* ]] || refuse "-w $1" ;;
      *) [[ "$1" != -* && -z "$url" ]] || refuse "$1"; url="$1" ;;
    esac
    shift
  done
  if [ "$output" = - ]; then exec 3>&1; else exec 3>"$output" || exit 23; fi
  # shellcheck disable=SC2016  # The inner shell expands it.
  log=$(within "$limit_s" bash -c 'exec busybox wget "$@" 2>&1 >&3' wget -q -S -Y off -O - ${is_head:+--spider} "${options[@]}" "$url")
  code=$?
  status=$(awk '/^  HTTP\// {status = $2} END {print status}' <<<"$log")
  [ -z "$is_head" ] || sed -n 's/^  //p' <<<"$log" >&3
  printf %b "${format//'%{http_code}'/${status:-000}}"
  if [[ "$code" = 0 || ( "${status:-0}" -ge 400 && -z "$fails" ) ]]; then return; fi
  [ "$code" != 28 ] || log="Operation timed out"
  echo "curl: ${log##*wget: }" >&2
  exit $((code == 28 ? 28 : status >= 400 ? 22 : 7))
}

case "$tool" in
  nc) run_nc "$@" ;;
  wget) run_wget "$@" ;;
  curl) run_curl "$@" ;;
esac
