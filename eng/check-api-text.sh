#!/usr/bin/env bash
# Fails if a line of a release's public API is missing from today's. It compares the texts that PublicApiTests keeps true,
# and so needs no build. The stage "api" of the release check also compares the assemblies.
# Usage: eng/check-api-text.sh COMMIT
set -euo pipefail
cd "$(dirname "$0")/.."
release=${1:?Name the commit of a release. eng/releases.txt has them.}
folder=tests/NodeGroups.Conventions.Tests/PublicApi

# Prints each line with the namespace and the types around it, so that a member of another type does not stand in for it.
# Each base type gets a line of its own, because a type may gain one.
qualify() {
  awk '
    { match($0, /^ */); depth = RLENGTH / 4; line = substr($0, RLENGTH + 1) }
    line == "{" { scope[depth + 1] = scope[depth] declared[depth] " > "; next }
    line == "}" || line == "" { next }
    line ~ /^where / { print scope[depth - 1] declared[depth - 1] " " line; next }
    {
      count = 1
      parts[1] = line
      if (line ~ /^(public|protected)[a-z ]* (class|struct|interface|enum) /) count = split(line, parts, / : /)
      declared[depth] = parts[1]
      print scope[depth] parts[1]
      if (count > 1) for (base = split(parts[2], bases, /, /); base > 0; base--) print scope[depth] parts[1] " : " bases[base]
    }' | LC_ALL=C sort -u
}

files=$(git ls-tree --name-only "$release" "$folder/")
[ -n "$files" ] || { echo "The commit $release has no texts in $folder." >&2; exit 2; }
missing=$(for file in $files; do
  LC_ALL=C comm -23 <(git show "$release:$file" | qualify) <([ ! -f "$file" ] || qualify <"$file")
done)

if [ -n "$missing" ]; then
  printf 'Programs that were written for %s can use these, which are changed or gone:\n%s\n' "$release" "$missing"
  exit 1
fi
