#!/usr/bin/env bash
# Prints the commands of the manual and of CONTRIBUTING.md that start or publish a program, one a line, for .ci/run. Long
# ones get smaller numbers, and what they write goes to artifacts. Native programs are built apart: they would replace the
# others. The tutorial's commands are for a project of its own: eng/check-tutorial.sh runs them. The experiments
# recipes and upgrade have stages of their own in .ci/run, and the campaign scale has a test. Benchmarks are started
# directly, because "dotnet run" takes seconds to find each of them.
set -euo pipefail
cd "$(dirname "$0")/.."
awk '
  FILENAME == "docs/getting-started.md" { next }
  /^```bash/ { on = 1; next }
  /^```/ { on = 0 }
  on && /^(dotnet (run|publish)|NODEGROUPS_.* dotnet test) /' docs/*.md CONTRIBUTING.md |
  sed -E '
    /-- (recipes|upgrade)\b/d
    /Campaign -- scale\b/d
    s/(samples\/Cluster --) --nodes (300|1000)\b.*/\1 --nodes 40 --rumors 5 --tags --join 4/
    s/(-- overload) --nodes 150\b.*/\1 --nodes 4 --publishers 1 --messages 100 --last 0/
    s/-- growth\b.*/-- growth --largest 0 --plot artifacts\/growth.svg/
    s/ +#.*//
    s/^dotnet run/& --no-build/
    s/dotnet test/& --no-build --results-directory artifacts\/manual/
    s/PublishAot=true/& --artifacts-path artifacts\/aot/
    s/\bDIR\b/artifacts\/native/g
    s/-o host\b/-o artifacts\/host/
    s/> nodegroups.key/> artifacts\/nodegroups.key/
    s/--nodes 100\b/--nodes 20/
    s/--rumors 200\b/--rumors 20/
    s/--largest 100000\b/--largest 300 --page no --out artifacts/
    s/-- peers\b.*/-- peers --nodes 4 --callers 2 --rounds 1 --warm-up 0.2/
    s/(Benchmarks -- values)\b.*/\1 --nodes 3 --changes 10 --entries 16/
    s/(Benchmarks -- caches)\b.*/\1 --removals 20 --without-redis/
    s/(Backplanes -- hubs)\b.*/\1 --rounds 1 --seconds 0.05 --messages 20/
    s/(Backplanes -- faults)\b.*/\1 --restarts 1/
    s/(Backplanes -- routing)\b.*/\1 --servers 4 --groups 100 --seconds 0.2 --churn 1000 --rest 0.1/
    s/-- secured\b/& --nodes 20 --rounds 1 --seconds 1/
    s/-- idle\b.*/-- idle --nodes 20 --settle 1 --seconds 1/
    s/-- pace\b.*/-- pace --count 10/
    s/(-- streams .*--seconds) [0-9]+/\1 3/
    s/(-- streams .*--rounds) [0-9]+/\1 1/
    s/--seconds 1000\b/--seconds 20/
    s/(Campaign -- (faults|values|owners|caches|hubs))\b.*/\1 --seeds 1..2 --minutes 1 --twice/
    s/(Campaign -- year)\b.*/\1 --days 0.01/
    s/(Campaign -- loss)\b.*/\1 --node-hours 1/
    s/(Campaign -- speed)\b.*/\1 --hours 0.2 --seeds 5/
    s/--executions 10000000\b/--executions 1000/
    s/NODEGROUPS_SEEDS=200\b/NODEGROUPS_SEEDS=1 NODEGROUPS_CASE=tree\/Loss/
    s/^dotnet run .* --project benchmarks\/([A-Za-z.]+) --( |$)/dotnet artifacts\/bin\/\1\/release\/\1.dll /' |
  sort -u
