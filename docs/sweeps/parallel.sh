#!/usr/bin/env bash
# Runs a call in N shards with GNU parallel, keeps their results in FOLDER, and prints the merged document.
# See docs/sweeps.md.
#
#   parallel.sh 16 results crosscheck models/*.rs --max-size 8 >answer.json
#
# Options for parallel go into its variable, as in PARALLEL='--jobs 4'.
set -euo pipefail
[ $# -ge 3 ] || { echo "usage: parallel.sh N FOLDER explore|crosscheck ARGUMENT..." >&2; exit 2; }
count=$1 folder=$2 paramcheck=${PARAMCHECK:-paramcheck}
shift 2

# A new folder, so that no result of an earlier sweep stands in for a shard that did not start.
mkdir "$folder" || exit 2
# One command per line. Whether a shard failed, `merge` finds out from its result.
for index in $(seq "$count"); do
  printf '%q ' "$paramcheck" "$@" --shard "$index/$count"
  printf '>%q\n' "$folder/$index.json"
done | parallel || true
exec "$paramcheck" merge --json "$folder"/*.json
