#!/usr/bin/env bash
# Plants small bugs in the guards of one area with Stryker.NET, and lists those that no test notices. Texts are left
# as they are. It is no part of .ci/run, and ends after MINUTES (default 60).
# Usage: eng/mutate.sh tls|handshakes|connections|hosting|web [MINUTES]
set -euo pipefail
cd "$(dirname "$0")/.."
root=$PWD area=${1-} minutes=${2:-60}
project=NodeGroups tests=NodeGroups.Tests filter=

# tests_in FOLDER: a filter for the test classes in a folder of NodeGroups.Tests.
tests_in() {
  find "tests/NodeGroups.Tests/$1" -name '*Tests.cs' -printf 'FullyQualifiedName~.%f|' | sed 's/\.cs|/|/g; s/|$//'
}

case $area in
  tls) files='**/Transport/Tls/*.cs' filter=$(tests_in Core/Transport/Tls) ;;
  handshakes) files='**/Transport/Handshakes/*.cs' filter=$(tests_in Core/Transport) ;;
  connections) files='**/Transport/Tcp/PeerState.cs' filter=$(tests_in Core/Transport) ;;
  hosting) files='**/Hosting/*.cs' filter=$(tests_in Hosting) ;;
  web) files='**/*.cs' project=NodeGroups.AspNetCore tests=NodeGroups.AspNetCore.Tests ;;
  *) sed -n '2,4s/^# //p' "$0" >&2; exit 2 ;;
esac

[ -x artifacts/stryker/dotnet-stryker ] || dotnet tool install dotnet-stryker --version 5.1.0 --tool-path artifacts/stryker
mkdir -p "artifacts/mutants/$area"
settings=$root/artifacts/mutants/$area/settings.json
# A mutant counts as noticed when its tests take too long. The extra 30 seconds keep a busy machine from causing that.
cat >"$settings" <<END
{ "stryker-config": {
  "test-case-filter": "$filter", "additional-timeout": 30000,
  "ignore-mutations": ["string"] } }
END

# Many mutants make a test wait for its time limit, so more sessions run than there are cores.
sessions=$((3 * $(nproc)))
cd "tests/$tests"
timeout --kill-after=30s "${minutes}m" "$root/artifacts/stryker/dotnet-stryker" --project "$project.csproj" \
  --config-file "$settings" --configuration Release --concurrency "$sessions" --mutate "$files" \
  --reporter dots --reporter html --reporter json \
  --output "$root/artifacts/mutants/$area"
