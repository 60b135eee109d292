#!/usr/bin/env bash
# Fails if today's packages lack or change a type, member or parameter name of a release. The newest release suffices,
# because it has the API of all older ones. Build the solution first.
# Usage: eng/check-compatibility.sh FOLDER, in which eng/build-released.sh has built the release
set -euo pipefail
folder=$(realpath "$1")
cd "$(dirname "$0")/.."
today=$(mktemp -d)
trap 'rm -rf "$today"' EXIT

dotnet pack "$folder/src/Packages.slnf" -c Release -v q -nologo -o "$folder/packages" \
  -p:PackageVersion=0.0.1 -p:RunAnalyzers=false -p:EnablePackageValidation=false
ls "$folder/packages/NodeGroups.0.0.1.nupkg"

# The SDK would skip the validation of assemblies that it has compared with another release.
find artifacts/obj -name '*ApiCompat*.semaphore' -delete
dotnet pack src/Packages.slnf -c Release --no-build -nologo -p:ReleasedPackages="$folder/packages" -o "$today"

# The simulator uses the protocol's internals, so no other version of it may satisfy the dependency.
version=$(basename "$today"/NodeGroups.Simulation.*.nupkg .nupkg)
grep -F "<dependency id=\"NodeGroups.Protocol\" version=\"[${version#NodeGroups.Simulation.}]\"" \
  "artifacts/obj/NodeGroups.Simulation/Release/$version.nuspec"
