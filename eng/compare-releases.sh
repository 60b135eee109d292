#!/usr/bin/env bash
# Runs generated applications with two versions, and exits with 1 if the candidate is worse in any of them.
# Usage: eng/compare-releases.sh [--candidate COMMIT] [--baseline COMMIT] [--seeds A..B] [--minutes N]
# By default, it compares the working tree with the newest release for about ten minutes. Older releases are not
# supported. With --minutes, no further seeds start after that time.
# shellcheck disable=SC2154 # eng/steps.sh sets the variables
cd "$(dirname "$0")/.." || exit 2
source eng/stages.sh
source eng/steps.sh
set -e

refuse() {
  echo "$1" >&2
  exit 2
}

# build_against COMMIT: prints the path of the scenario program for that version.
build_against() {
  local commit
  commit=$(git rev-parse --quiet --verify --short=8 "$1^{commit}") || refuse "There is no commit '$1'."
  { build_release "$commit" && build_released_host ComparedApp; } >"$log" 2>&1 || refuse "$(cat "$log")"
  echo "$released_tree/$compared_app"
}

candidate='' baseline=$newest_release repeat=eng/compare-releases.sh seeds=1..250 limit=()
while [ $# -gt 0 ]; do
  case $1:${2-} in
    --candidate:?*) candidate=$2 repeat+=" $1 $2" ;;
    --baseline:?*) baseline=$2 repeat+=" $1 $2" ;;
    --seeds:?*) seeds=$2 ;;
    --minutes:?*) limit=("$1" "$2") ;;
    --help:* | -h:*) sed -n '2,5s/^# //p' "eng/${0##*/}" && exit ;;
    *) refuse "'$1' is no option, or lacks its value. Try --help." ;;
  esac
  shift 2
done

log=$(mktemp)
trap 'rm -f "$log"' EXIT
echo "Building the scenario program for $baseline and ${candidate:-the working tree}." >&2
from=$(build_against "$baseline")
if [ -n "$candidate" ]; then
  options=(--program "$(build_against "$candidate")")
else
  dotnet build tests/Hosts/ComparedApp -c Release -v q -nologo >"$log" || refuse "$(cat "$log")"
  options=(--program "$compared_app" --intended eng/intended-differences.txt)
fi

dotnet build tests/Campaigns/NodeGroups.Trials -c Release -v q -nologo >"$log" || refuse "$(cat "$log")"
dotnet artifacts/bin/NodeGroups.Trials/release/NodeGroups.Trials.dll compare "${options[@]}" --from "$from" \
  --seeds "$seeds" "${limit[@]}" --repeat "$repeat"
