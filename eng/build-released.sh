#!/usr/bin/env bash
# Builds tests/Hosts/UpgradeNode against a released version, which lies in the history of this repository, and prints
# the path of the program. Usage: eng/build-released.sh FOLDER [COMMIT]
# eng/releases.txt has the commits. The default is the newest release.
set -euo pipefail
cd "$(dirname "$0")/.."
released=${2:-$(awk '!/^#/ && NF { commit = $2 } END { print commit }' eng/releases.txt)}
folder=$1
program=tests/Hosts/UpgradeNode

mkdir -p "$folder"
git archive "$released" | tar -x -C "$folder"
rm -rf "${folder:?}/$program"
cp -r "$program" "$folder/$program"
dotnet build "$folder/$program" -c Release -v q -nologo -p:RunAnalyzers=false >&2
echo "$folder/artifacts/bin/UpgradeNode/release/nodegroups-upgradenode.dll"
