# shellcheck shell=bash disable=SC2154 # shares variables with eng/stages.sh
# Runs tests on runtimes other than the SDK's, for eng/check-release.sh. Source eng/steps.sh first.

# lay_out_runtime VERSION FOLDER: makes an installation of .NET and ASP.NET Core from their runtime packs.
lay_out_runtime() {
  local version=$1 root=$2 system framework pack
  system=$(dotnet msbuild src/NodeGroups.Protocol -getProperty:NETCoreSdkPortableRuntimeIdentifier)
  mkdir -p "$root/host/fxr/$version"
  cat >"$root/packs.csproj" <<END
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup><TargetFramework>net10.0</TargetFramework></PropertyGroup>
  <ItemGroup>
    <PackageDownload Include="Microsoft.NETCore.App.Runtime.$system" Version="[$version]" />
    <PackageDownload Include="Microsoft.AspNetCore.App.Runtime.$system" Version="[$version]" />
  </ItemGroup>
</Project>
END
  dotnet restore "$root/packs.csproj"
  for framework in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
    pack=${NUGET_PACKAGES:-$HOME/.nuget/packages}/${framework,,}.runtime.$system/$version/runtimes/$system
    mkdir -p "$root/shared/$framework/$version"
    find "$pack" -type f -exec cp -t "$root/shared/$framework/$version" {} +
  done
  cp "$root/shared/Microsoft.NETCore.App/$version/libhostfxr.so" "$root/host/fxr/$version/"
  cp "$(realpath "$(command -v dotnet)")" "$root/"
}

# test_on_runtime VERSION: runs the CLI, the tests of our assumptions, the differential test of routing and the README's
# tests where only that runtime is installed.
test_on_runtime() {
  local root=$work/dotnet-$1
  lay_out_runtime "$1" "$root"
  start_tool_on "$root"
  test_assumptions_on "$root"
  NODEGROUPS_SOAK=1 TWIN_SEEDS=200 NODEGROUPS_TEST_MINUTES=20 \
    run_tests_on "$root" tests/NodeGroups.AspNetCore.Tests FullyQualifiedName~ForwardingDifferentialTests
  run_tests_on "$root" tests/Core.slnf TestCategory!=Slow
}

# start_tool_on FOLDER: starts the CLI on that installation, without the variable that lets the tests roll forward.
start_tool_on() {
  env -u DOTNET_ROLL_FORWARD "$1/dotnet" artifacts/bin/NodeGroups.Tool/release/NodeGroups.Tool.dll --help
}

# test_assumptions_on FOLDER: runs the test of each row in the design's table of assumptions on that installation.
# Each test has its own run, so that a name which matches nothing fails the stage.
test_assumptions_on() {
  local tests test file
  tests=$(awk -F '|' '
    /^## / { inside = $0 == "## Assumptions about other libraries" }
    inside && /^\|/ && ++rows > 2 { print (split($(NF - 1), words, "`") > 1 ? words[2] : "missing") }
    ' docs/internals/design.md)
  for test in ${tests:?docs/internals/design.md has no table of assumptions}; do
    file=$(grep -rlw --include '*.cs' "${test#*.}" tests/*.Tests | xargs -r grep -lw "class ${test%.*}") ||
      { echo "The table of assumptions names an unknown test: $test"; return 1; }
    run_tests_on "$1" "$(cut -d / -f 1,2 <<<"$file")" "FullyQualifiedName~.$test"
  done
}

# run_tests_on FOLDER PROJECT FILTER: runs tests, and the programs that they start, on that installation.
run_tests_on() {
  run_tests dotnet test "$2" -c Release --no-build --filter "$3" \
    -e DOTNET_ROLL_FORWARD=Major -e "DOTNET_ROOT=$1" -e "DOTNET_ROOT_X64=$1" -e "DOTNET_ROOT_ARM64=$1" \
    -- "RunConfiguration.DotNetHostPath=$1/dotnet"
}

# Prepares Wine with the Windows runtime, and ends its processes when the stage ends.
start_wine() {
  has_program micromamba || skip 'It needs micromamba, which fetches the Windows runtime.'
  install_programs wine
  micromamba create -y --no-deps --platform win-64 -p "$work/windows" -c conda-forge \
    dotnet-runtime=10.0.0 dotnet-aspnetcore=10.0.0
  export WINEPREFIX=$work/wine WINEDEBUG=-all
  trap 'wineserver -k || true' EXIT

  # Without these, Wine asks for Mono and Gecko.
  WINEDLLOVERRIDES='mscoree=;mshtml=' wineboot -i
  wine winecfg -v win10
}

# test_under_wine PROJECT FILTER: builds the tests as a Windows program, and runs those that the file FILTER selects.
test_under_wine() {
  dotnet build "tests/$1" -c Release -r win-x64 --no-self-contained --artifacts-path artifacts/windows \
    -p:CompileAhead=false -p:RunsItself=true

  # The runtime crashes under Wine if it maps its code twice. Wine's debugger would write into a crashed child's output.
  WINEDLLOVERRIDES=winedbg.exe= DOTNET_EnableWriteXorExecute=0 DOTNET_ROOT=Z:$work/windows/dotnet \
    wine "$work/windows/dotnet/dotnet.exe" "artifacts/windows/bin/$1/release_win-x64/$1.dll" "$2" | cat
}
