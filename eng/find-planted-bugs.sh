#!/usr/bin/env bash
# Shows that the fault campaign notices bugs: plants each patch of eng/planted-bugs in a copy of the committed tree, and
# runs the campaign until a seed fails. It is no part of .ci/run. A NAME is a patch's name or its start, such as 07.
# With --one-each, it plants only the first patch of each campaign.
# Usage: eng/find-planted-bugs.sh [--one-each | NAME...]
set -euo pipefail
cd "$(dirname "$0")/.."
clean_seeds=1..3 seeds=1..40

if [[ " $*" == *' -'* && $* != --one-each ]]; then
  sed -n '2,/^set /s/^# //p' eng/find-planted-bugs.sh >&2
  exit 2
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/tree"
git archive HEAD | tar -x -C "$work/tree"
log=$work/log

# command_of NAME: prints the campaign that searches for a bug.
command_of() {
  if [[ $1 =~ ^[0-9]+-(values|owners|caches|sessions|hubs|deployments|sick|scale|orders)- ]]; then echo "${BASH_REMATCH[1]}"; else echo faults; fi
}

# first_of_each_campaign: prints the names of those patches.
first_of_each_campaign() {
  local patch
  for patch in "$work"/tree/eng/planted-bugs/*.patch; do
    echo "$(command_of "${patch##*/}") ${patch##*/}"
  done | awk '!seen[$1]++ { print $2 }'
}

# shellcheck disable=SC2046 # several names
[ "$*" != --one-each ] || set -- $(first_of_each_campaign)

patches=()
for name in "${@:-}"; do
  matches=("$work/tree/eng/planted-bugs/$(basename "$name" .patch)"*.patch)
  [ -f "${matches[0]}" ] || { echo "No committed patch in eng/planted-bugs starts with '$name'." >&2; exit 2; }
  patches+=("${matches[@]}")
done
cd "$work/tree"
# Within another repository, git apply would skip the patches without a word.
git init -q

build() {
  dotnet build tests/Campaigns/NodeGroups.Campaign -c Release -v q -nologo \
    -p:RunAnalyzers=false -p:TreatWarningsAsErrors=false "$@" >"$log" 2>&1
}

# campaign COMMAND SEEDS: one process runs them in order, so the seed that fails is the lowest.
campaign() {
  timeout --foreground --kill-after=10s 10m dotnet artifacts/bin/NodeGroups.Campaign/release/NodeGroups.Campaign.dll \
    "$1" --seeds "$2" --processes 1 >"$log" 2>&1
}

# orders: searches the orders of events in the cache's machine, which is a test and no campaign.
orders() {
  NODEGROUPS_SOAK=1 dotnet test tests/NodeGroups.AspNetCore.Tests -c Release -nologo -p:RunAnalyzers=false \
    -p:TreatWarningsAsErrors=false --filter FullyQualifiedName~EventOrderTests >"$log" 2>&1
}

# passes_clean: succeeds if the campaigns of the chosen patches pass without a planted bug.
passes_clean() {
  local patch command
  for command in $(for patch in "${patches[@]}"; do command_of "$(basename "$patch")"; done | sort -u); do
    if [ "$command" = orders ]; then orders; else campaign "$command" "$clean_seeds"; fi || return 1
  done
}

# broken NAME PROBLEM: tells of a patch that says nothing about the campaign.
broken() {
  echo "BROKEN $1  $2"
  tail -n 20 "$log" >&2
}

# search NAME: prints the outcome for the bug that is planted, and succeeds if a seed has failed.
search() {
  local status=0 seed cause
  if [ "$(command_of "$1")" = orders ]; then
    orders && { echo "MISSED $1"; return 1; }
    cause=$(grep -m 1 'The events were' "$log") || { broken "$1" "failed, but names no order"; return 1; }
    echo "found  $1 $cause"
    return 0
  fi

  build --no-restore || { broken "$1" "does not build"; return 1; }
  campaign "$(command_of "$1")" "$seeds" || status=$?
  [ "$status" -ne 0 ] || { echo "MISSED $1"; return 1; }
  seed=$(sed -n '/^Seed [0-9]* failed/{s/^Seed \([0-9]*\).*/\1/p;q}' "$log")
  [[ $status -eq 1 && -n $seed ]] || { broken "$1" "ended with $status, but no seed failed"; return 1; }
  # The innermost exception names the broken rule.
  cause=$(sed -En '/^The last lines:/q; s/^(Caused by )?[A-Za-z]*Exception: //p' "$log" | tail -n 1)
  [ -n "$cause" ] || cause=$(sed -n '/^Seed [0-9]* failed/{n;n;p;q}' "$log")
  echo "found  $1  seed $seed: ${cause:0:200}"
}

if ! { build && passes_clean; }; then
  cat "$log" >&2
  echo "Without a planted bug, the campaign does not build or fails within the seeds $clean_seeds." >&2
  exit 1
fi

found=0
for patch in "${patches[@]}"; do
  name=$(basename "$patch" .patch)
  git apply "$patch" >"$log" 2>&1 || { broken "$name" "does not apply"; continue; }
  if search "$name"; then found=$((found + 1)); fi
  git apply --reverse "$patch"
done

echo "$found of ${#patches[@]} found"
[ "$found" -eq "${#patches[@]}" ]
