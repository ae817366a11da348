#!/bin/sh
# A run whose cases are all equal passes, and fails once the list of differences has an obsolete entry.
# Usage: obsolete_entry_test.sh CONFORMANCE_PROGRAM
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cp "$(dirname "$0")/kafka/rows/delegation_tokens.json" "$folder"
set -- "$1" --against sockets --rows "$folder" --differences "$folder/differences.md"

: >"$folder/differences.md"
"$@"

echo "| \`no-such-case\` | \`*\` | A reason. |" >"$folder/differences.md"
code=0
"$@" >"$folder/output" 2>&1 || code=$?
grep 'obsolete entry .no-such-case' "$folder/output"
test "$code" = 1

# A case that cannot be compared does not make its entry obsolete.
echo '{"rows": [{"name": "unrecorded", "about": "no expectation", "steps": [{"api": "ApiVersions", "version": 0, "request": {}}]}]}' \
  >"$folder/unrecorded.json"
echo "| \`unrecorded\` | \`*\` | A reason. |" >"$folder/differences.md"
"$@" >"$folder/output"
grep '^unrecorded *not comparable' "$folder/output"
