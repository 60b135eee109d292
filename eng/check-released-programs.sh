#!/usr/bin/env bash
# Fails unless the samples and the manual's examples of the newest release build against the working tree. Today's own
# cannot show a break, because the commit that breaks them also edits them.
# Usage: eng/check-released-programs.sh [--with-app-host]
# The option adds the app host of the Aspire sample, whose SDK is a large download.
# shellcheck disable=SC2154 # eng/steps.sh sets the variables
cd "$(dirname "$0")/.." || exit 2
source eng/stages.sh
source eng/steps.sh
source eng/tests.sh
set -e

case $* in
  '') omitted=samples/Aspire/AppHost/AppHost.csproj ;;
  --with-app-host) omitted= ;;
  *) echo 'Usage: eng/check-released-programs.sh [--with-app-host]' >&2; exit 2 ;;
esac

# The release's library is not extracted, so nothing can build against it. ExampleTests reads this folder, too.
tree=artifacts/released-programs
work=$tree
rm -rf "$tree"
mkdir -p "$tree"
git archive "$newest_release" samples docs README.md src/PACKAGE.md Directory.Build.props Directory.Packages.props \
  eng/CompileAhead.targets tests/NodeGroups.Conventions.Tests/Examples/Examples.txt | tar -x -C "$tree"

# An intended break comes with its upgrade step, as a patch of these files.
[ ! -e eng/upgrade-steps.patch ] || git apply --directory "$tree" eng/upgrade-steps.patch

# Only the path of the library changes. It leads to today's projects, so the build reuses their output.
mapfile -t projects < <(cd "$tree" && find samples -name '*.csproj' ! -path "$omitted" | sort)
[ ${#projects[@]} -gt 10 ] || { echo "Only ${#projects[@]} samples were found in $tree." >&2; exit 1; }
(
  cd "$tree"
  sed -i 's|\.\./src/|../../../src/|' "${projects[@]}"
  printf '<Solution>\n%s\n</Solution>\n' "$(printf '  <Project Path="%s" />\n' "${projects[@]}")" >Samples.slnx
)

# Without that property, MSBuild would build the library for Debug, because this solution does not list it.
code=0
dotnet build "$tree/Samples.slnx" -c Release -v q -nologo -p:ShouldUnsetParentConfigurationAndPlatform=false || code=1
run_tests dotnet test tests/NodeGroups.Conventions.Tests -c Release -v q -nologo \
  --logger 'console;verbosity=minimal' --filter Name=Examples_of_the_newest_release_should_compile || code=1

if [ "$code" -eq 0 ]; then
  echo "${#projects[@]} samples and the manual's examples of $newest_release build against the working tree."
else
  echo "A program of $newest_release does not build. See \"Keep releases compatible\" in CONTRIBUTING.md." >&2
fi
exit "$code"
