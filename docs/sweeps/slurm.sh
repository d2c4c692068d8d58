#!/usr/bin/env bash
#SBATCH --job-name=paramcheck
#SBATCH --cpus-per-task=4
#SBATCH --mem=8G
#SBATCH --time=01:00:00
#
# One task of a Slurm array: runs its shard of N and writes FOLDER/I.json. See docs/sweeps.md.
#
#   sbatch --wait --array=1-16 slurm.sh 16 results crosscheck models/*.rs --max-size 8
#   paramcheck merge results/*.json
#
# N is given, not taken from the array, so that `--array=3,7` runs two of the 16 again.
set -euo pipefail
[ $# -ge 3 ] || { echo "usage: sbatch --array=1-N slurm.sh N FOLDER explore|crosscheck ARGUMENT..." >&2; exit 2; }
count=$1 folder=$2 index=${SLURM_ARRAY_TASK_ID:?start this with sbatch --array=1-N}
shift 2

mkdir -p "$folder"
exec "${PARAMCHECK:-paramcheck}" "$@" --shard "$index/$count" >"$folder/$index.json"
