#!/usr/bin/env bash
# Builds the manual and the XML comments as a site in artifacts/site, with docfx. A broken link is an error.
# Usage: eng/build-site.sh [--serve]
set -euo pipefail
cd "$(dirname "$0")/.."
source=artifacts/site-source

[ -x artifacts/docfx/docfx ] || dotnet tool install docfx --version 2.81.0 --tool-path artifacts/docfx
dotnet build src/Packages.slnf -c Release -v q -nologo

rm -rf "$source" artifacts/site
mkdir -p "$source/assemblies"
cp -r eng/site/. docs src/icon.png CHANGELOG.md CONTRIBUTING.md SECURITY.md "$source"
sed 's#](LICENSE)#](LICENSE.md)#' README.md >"$source/index.md"
cp LICENSE "$source/LICENSE.md"
install -D tests/Campaigns/README.md "$source/tests/Campaigns/README.md"
install -D benchmarks/README.md "$source/benchmarks/README.md"
packages=(
  NodeGroups NodeGroups.Protocol NodeGroups.AspNetCore NodeGroups.Simulation NodeGroups.Testing
  NodeGroups.Cron NodeGroups.FusionCache NodeGroups.HybridCache NodeGroups.ServiceDiscovery NodeGroups.SignalR
)
for package in "${packages[@]}"; do
  cp "artifacts/bin/$package/release/$package".{dll,xml} "$source/assemblies"
done

# The packages use types of ASP.NET Core's framework, which has the abstractions of Microsoft.Extensions, too.
framework=$(dotnet --list-runtimes | sed -n 's/^Microsoft.AspNetCore.App \(10\.[^ ]*\) \[\(.*\)\]$/\2\/\1/p' | tail -n 1)
cp "$framework"/Microsoft.*.dll "$source/assemblies"
# Some packages also use types of their frameworks, which only a program's folder has.
cp artifacts/bin/FusionCaching/release/ZiggyCreatures.FusionCache.dll \
  artifacts/bin/HybridCaching/release/Microsoft.Extensions.Caching.Hybrid.dll \
  artifacts/bin/Gateway/release/Microsoft.Extensions.ServiceDiscovery{,.Abstractions}.dll "$source/assemblies"

# A site has no folders to browse, so each sample becomes a page with its files.
for sample in samples/*/; do
  mkdir -p "$source/$sample"
  {
    if [ -f "$sample/README.md" ]; then cat "$sample/README.md"; else echo "# The sample $(basename "$sample")"; fi
    while IFS= read -r file; do
      printf '\n## %s\n\n````%s\n' "${file#"$sample"}" "${file##*[./]}"
      cat "$file"
      printf '````\n'
    done < <(find "$sample" -type f ! -name '*.md' ! -path '*/bin/*' ! -path '*/obj/*' ! -path '*/lib/*' | sort)
  } >"$source/$sample/index.md"
done
sed -E 's#\]\(([A-Za-z]+)\)#](\1/index.md)#g' samples/README.md >"$source/samples/index.md"
find "$source" -name '*.md' -exec sed -i -E '
  s#\]\(((\.\./)*samples/[A-Za-z]+)(/[^)]*)?\)#](\1/index.md)#g
  s#\]\(((\.\./)*(samples/)?)README\.md#](\1index.md#g' {} +

for page in $(cd docs && find . -name '*.md' -printf '%P\n'); do
  grep -q "href: $page" eng/site/docs/toc.yml || { echo "eng/site/docs/toc.yml lacks $page."; exit 1; }
done

artifacts/docfx/docfx "$source/docfx.json" --warningsAsErrors "$@"
