#!/usr/bin/env bash
# Uses the packed NodeGroups.Testing in new test projects outside the tree. Each runs the first test of docs/testing.md,
# a hosted service under a cut and a crash, and a scenario whose assertion fails.
# With coverage, the lines that only the run's own process has executed must count as covered.
# Usage: eng/check-testing.sh [--packages FOLDER] [FRAMEWORK[:COVERAGE]]...
#   FOLDER     has the packages of one version; without it, the tree is packed
#   FRAMEWORK  xunit2, xunit3, nunit or tunit; all by default
#   COVERAGE   none, coverlet or microsoft; all by default
set -euo pipefail
cd "$(dirname "$0")/.."
root=$PWD
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export DOTNET_CLI_UI_LANGUAGE=en MSBUILDDISABLENODEREUSE=1 TESTINGPLATFORM_TELEMETRY_OPTOUT=1 NO_COLOR=1

if [ "${1-}" = --packages ]; then
  packages=$(realpath "$2")
  shift 2
else
  packages=$work/packages
  dotnet pack src/Packages.slnf -c Release -v q -nologo -o "$packages"
fi
[ $# -gt 0 ] || set -- xunit2 xunit3 nunit tunit
version=$(basename "$packages"/NodeGroups.Testing.*.nupkg .nupkg)
version=${version#NodeGroups.Testing.}

# The user's package cache may have an older build of this version.
export NUGET_PACKAGES=$work/cache

# project FILE PROPERTIES ITEMS PACKAGE/VERSION...
project() {
  local file=$1 properties=$2 items=$3 package
  shift 3
  for package; do items+="<PackageReference Include=\"${package%/*}\" Version=\"${package#*/}\" />"; done
  cat >"$file" <<END
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net10.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings><Nullable>enable</Nullable>
    <RestoreAdditionalProjectSources>$packages</RestoreAdditionalProjectSources><NuGetAudit>false</NuGetAudit>
    $properties
  </PropertyGroup>
  <ItemGroup>$items</ItemGroup>
</Project>
END
}

# Writes and builds an application and its tests in this folder. Sets runner, and failure to the text of the assertion.
create() {
  local attribute assertion namespace references output=
  case $1 in
    xunit2)
      runner=vstest references='xunit/2.9.3 xunit.runner.visualstudio/3.1.5' ;;&
    xunit3)
      runner=platform references='xunit.v3/4.0.3 Microsoft.Testing.Extensions.CodeCoverage/18.12.0' ;;&
    xunit2 | xunit3)
      namespace=Xunit attribute=Fact assertion='Assert.Equal(2, members)' failure='Expected: 2' ;;
    nunit)
      runner=vstest references='NUnit/4.6.1 NUnit3TestAdapter/6.3.1' namespace=NUnit.Framework attribute=Test
      assertion='Assert.That(members, Is.EqualTo(2))' failure='Expected: 2' ;;
    tunit)
      runner=platform references=TUnit/1.87.0 namespace=TUnit.Core attribute=Test
      assertion='await Assert.That(members).IsEqualTo(2)' failure='Expected to be 2' ;;
    *)
      echo "There is no framework $1. Choose xunit2, xunit3, nunit or tunit." >&2
      exit 2 ;;
  esac
  if [ $runner = vstest ]; then
    references+=' Microsoft.NET.Test.Sdk/18.11.0 coverlet.collector/10.1.1'
  else
    references+=' coverlet.MTP/10.1.1'
    output='<OutputType>Exe</OutputType><UseMicrosoftTestingPlatformRunner>true</UseMicrosoftTestingPlatformRunner>'
  fi

  mkdir App Tests
  cp "$root/tests/NodeGroups.Testing.Tests/GreeterService.cs" App
  project App/App.csproj '' '<InternalsVisibleTo Include="Tests" />' "NodeGroups/$version"
  # shellcheck disable=SC2086 # several packages
  project Tests/Tests.csproj "$output" \
    "<ProjectReference Include=\"../App/App.csproj\" /><Using Include=\"$namespace\" />" \
    "NodeGroups.Testing/$version" $references
  sed "s/\[Test\]/[$attribute]/; s/ASSERTION/$assertion/" "$root/eng/testing/GreeterTests.cs.txt" >Tests/GreeterTests.cs
  awk '/^```csharp/ { on = 1; next } on && /^```/ { exit } on' "$root/docs/testing.md" |
    sed "s/\[Test\]/[$attribute]/" >Tests/FirstTest.cs
  dotnet build Tests -v q -nologo
}

# Runs the tests in this folder with a kind of coverage, and checks what the runner has printed.
check() {
  local results=$PWD/results-$1 arguments text
  case $runner:$1 in
    *:none) arguments=() ;;
    vstest:coverlet) arguments=(--collect 'XPlat Code Coverage') ;;
    vstest:microsoft) arguments=(--collect 'Code Coverage;Format=cobertura') ;;
    platform:coverlet) arguments=(--coverlet --coverlet-output-format cobertura) ;;
    platform:microsoft) arguments=(--coverage --coverage-output-format cobertura) ;;
    *)
      echo "There is no coverage $1. Choose none, coverlet or microsoft." >&2
      exit 2 ;;
  esac
  arguments+=(--results-directory "$results")
  if [ $runner = vstest ]; then
    dotnet test Tests --no-build "${arguments[@]}"
  else
    dotnet run --project Tests --no-build -- "${arguments[@]}"
  fi >output 2>&1 || true # One test must fail.

  for text in 'failed: +1\b' '(passed|succeeded): +2\b' 'Seed 7 failed at ' "$failure" \
    'GreeterTests\.cs:(line )?[0-9]' 'test: start alone' 'dotnet exec '; do
    grep -qiE "$text" output || { cat output; echo "The output lacks: $text"; return 1; }
  done
  [ "$1" = none ] ||
    grep -rhE '<class .*GreeterService' "$results" | grep -E 'line-rate="(1|0\.[0-9]*[1-9])' >/dev/null ||
    { cat output; echo 'No line of GreeterService counts as covered.'; return 1; }
}

code=0
for choice; do
  framework=${choice%:*} coverages='none coverlet microsoft'
  [[ $choice != *:* ]] || coverages=${choice#*:}
  cd "$(mktemp -d "$work/$framework.XXXX")"
  create "$framework"
  for coverage in $coverages; do
    start=$SECONDS result=ok
    check "$coverage" || result=FAILED code=1
    printf '%-7s %-7s coverage: %-10s %3d s\n' "$result" "$framework" "$coverage" $((SECONDS - start))
  done
done
exit $code
