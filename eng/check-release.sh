#!/usr/bin/env bash
# The release check: does all hold that the manual and the releases promise? It runs what is too long for .ci/run, and
# repeats none of the tests of CI, so a release needs both. The logs go to artifacts/release-check.
# Usage: eng/check-release.sh [--list] [--allow-skipped] [GROUP_OR_STAGE...]
# shellcheck disable=SC2317 # a stage's function is called by its name
cd "$(dirname "$0")/.." || exit 1
source eng/stages.sh
source eng/steps.sh
source eng/tests.sh
source eng/machines.sh
source eng/runtimes.sh

# Each line has a group, a stage and what that checks. The stage NAME is the function check_NAME.
stages='soak      seeds        the tests of the category Soak
soak      campaigns    a short run of each campaign that no test runs, and more seeds of some others
soak      compare      generated applications, which must not be worse than with the newest release, or in a small heap
soak      twins        2,000 seeds of the tests that compare each integration with its framework alone
soak      redis        those tests with Redis as the second level, and beside its backplanes
soak      fuzzer       damaged input for every decoder
processes upgrades     a rolling upgrade from the newest release, and each integration beside a node of it
processes rotation     a change of the cluster key under load
processes recipes      the recipes for flags and workers as processes, after an upgrade from the newest release
processes deployments  20 deployments of a web application under load, from the packages and with one seed node
processes restarts     ten rolling restarts of a web application with every integration, whose handlers send while it stops
processes baskets      20 stops of all processes of the published samples/Deployment under load, with three and with one
processes postgres     the lines of the manual for sessions and a key ring in PostgreSQL, through a kill and a reboot
processes day          the benchmark day, which fails for a broken promise of the manual, and never for a time
processes services     service discovery and rate limits beside the newest release, and a busy instance beside a static list
processes routing      forwarded requests, streams and hubs during an upgrade from the newest release, and back
processes zones        nodes with zones beside those of the newest release, and two sites in network namespaces
processes sick         sessions beside a starved, throttled and exhausted instance, compared with Redis, and such an upgrade
processes full         users beside a crawler that fills the distributed cache, through two deployments and an upgrade
processes memory       imports and bursts of calls in heaps of 192 MiB, also with a full cache, paused readers and frozen peers
processes tool         the installed command, against a node of today and of the newest release
processes network      cuts, pods, limited links and a flood in network namespaces, which need root on Linux
processes stress       races among real nodes
processes overload     publishers that are faster than their readers, with each kind of strategy
processes rates        the rate of each strategy among 50 nodes, beside that of the newest release
processes orphans      the children of a killed parent
processes together     ten processes with the same settings, which start at one moment
processes starts       mistakes that startup must refuse, and restarts that must be as fast as with the newest release
packages  install      the commands and programs of the README, in new projects, and the exact dependency of the simulator
packages  released     the samples and examples of the newest release against the working tree, also the Aspire app host
packages  native       the host, the cluster sample and an application with every integration as native programs
packages  start        the methods that a web application compiles until it listens, with the line of the manual for a faster start
packages  image        a copy of samples/Deployment as its README says, its Dockerfile without Docker, and the nginx of the manual
packages  manifests    the files of that sample for Compose, systemd, nginx and Kubernetes, with the validators of their vendors
packages  site         the manual and the API as a site
packages  tutorial     the tutorial, and the examples of deployment, as typed, and the tutorial pasted into zsh
packages  powershell   the tutorial in PowerShell
packages  unchanged    the application of the tutorial in tests, under Aspire, and in a build that writes OpenAPI
packages  aspire       the Aspire sample, and the traces in its dashboard
packages  testing      the package NodeGroups.Testing in a new test project
packages  blazor       the Blazor template of the SDK, with our lines, on three hosts of a test cluster
packages  feeds        a restore on a machine with two package sources
packages  workflow     the workflows for CI and for a release, with actionlint
platforms machines     the test command of the README in a clean clone on one core, after which no process may be left
platforms net11        the CLI, the tests of our assumptions and of forwarding, and those of the README on .NET 11
platforms windows      the quick tests of the core, the tool, the conventions and the deployment under Wine, but for TLS
platforms loopback     the quick tests where loopback has only 127.0.0.1, as on macOS
platforms frameworks   the integrations with other versions of their frameworks than CI has
programs  planted-bugs each campaign finds its first planted bug
programs  experiments  a short run of each experiment
programs  benchmarks   a short run of each benchmark
programs  peers        one cold round beside Akka.NET and Orleans, whose program is not in the solution'

check_upgrades() {
  upgrade_from_newest_release
  integrate_beside_release
}

# Uses each of today's integrations in a cluster whose seed node is the released_node, which has none of them.
integrate_beside_release() {
  local address
  coproc old { exec dotnet "$released_node" old; }
  local pid=$! input=${old[1]}
  read -r address _ <&"${old[0]}"
  artifacts/bin/EveryIntegration/release/EveryIntegration "$address"
  exec {input}>&-
  wait "$pid"
}

check_rotation() {
  trial rotate --program "$upgrade_node" --nodes 4 --times 1
}

check_recipes() {
  build_release "$newest_release"
  trial recipes --from "$released_node"
}

check_deployments() {
  local package client=Microsoft.AspNetCore.SignalR.Client app=$work/DeployedApp
  pack_as_readme_says
  as_new_user dotnet new web --no-restore -o "$app"
  cp tests/Hosts/DeployedApp/*.cs "$app/"
  for package in AspNetCore HybridCache SignalR; do
    as_new_user dotnet add "$app" package "NodeGroups.$package" --no-restore
  done
  as_new_user dotnet add "$app" package "$client" --no-restore \
    --version "$(grep -F "\"$client\"" Directory.Packages.props | cut -d '"' -f 4)"
  as_new_user dotnet build "$app" -c Release -o "$app/out"
  trial deployments --program "$app/out/DeployedApp.dll" --out artifacts/release-check/deployments
}

check_restarts() {
  trial restarts --program artifacts/bin/EveryIntegration/release/EveryIntegration.dll --count "${NODEGROUPS_RESTARTS:-10}" \
    --out artifacts/release-check/restarts
}

check_tool() {
  pack_as_readme_says
  as_new_user dotnet tool install NodeGroups.Tool --tool-path "$work/tool"
  eng/check-tool.sh "$work/tool/nodegroups" "$upgrade_node"
  build_release "$newest_release"
  eng/check-tool.sh "$work/tool/nodegroups" "$released_node"
}

# run_twins PROJECT...: runs the tests that tests/Shared/TwinRuns.cs describes.
run_twins() {
  local project
  for project; do
    NODEGROUPS_TEST_MINUTES=40 run_tests dotnet test "tests/$project" -c Release --no-build --filter TestCategory=Twin
  done
}

check_twins() {
  TWIN_SEEDS=2000 run_twins NodeGroups.AspNetCore.Tests NodeGroups.Caching.Tests NodeGroups.SignalR.Tests NodeGroups.Tests
}

# Redis cannot choose a free port itself, but ends at once if its port is taken.
start_redis() {
  local port
  for port in $(shuf -i 20000-32000 -n 20); do
    coproc redis { exec redis-server --bind 127.0.0.1 --port "$port" --save '' --dir "$work"; }
    redis_pid=$!
    if grep -m 1 -i 'ready to accept connections' <&"${redis[0]}"; then
      trap 'kill "$redis_pid"' EXIT
      export TWIN_REDIS=127.0.0.1:$port
      return
    fi
  done
  return 1
}

check_redis() {
  install_programs redis-server
  start_redis
  TWIN_SEEDS=100 run_twins NodeGroups.AspNetCore.Tests NodeGroups.Caching.Tests NodeGroups.SignalR.Tests
}

check_baskets() {
  local instances
  dotnet publish samples/Deployment -c Release --no-build -o "$work/Deployment"
  for instances in 3 1; do
    trial baskets --program "$work/Deployment/Deployment.dll" --instances $instances --out "artifacts/release-check/baskets-$instances"
  done
}

check_postgres() {
  install_programs curl jq
  compgen -G '/usr/lib/postgresql/*/bin/initdb' || has_program initdb || install_programs postgresql
  PATH=$PATH:/usr/sbin:$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
  pack_as_readme_says
  mkdir "$work/postgres"
  as_new_user eng/check-postgres.sh "$work/postgres"
}

check_day() {
  install_programs redis-server
  run_built NodeGroups.Benchmarks day --plot artifacts/release-check/day.svg
}

check_zones() {
  build_release "$newest_release"
  trial upgrade --from "$released_node" --to "$upgrade_node" --zones --nodes 5 --milliseconds 25
  require_namespaces
  run_built NodeGroups.Benchmarks links --two-sites --nodes 6 --bytes 20000 --seconds 2 --warm-up 0 --beside nothing
  run_built NodeGroups.Benchmarks narrowing --seconds 10
}

check_sick() {
  local app=artifacts/bin/SessionApp/release/SessionApp.dll
  build_release "$newest_release"
  trial upgrade --from "$released_node" --to "$upgrade_node" --throttle
  install_programs redis-server
  start_redis
  trial sick --program "$app" --redis "$TWIN_REDIS" --out artifacts/release-check/sick/server-gc
  trial sick --program "$app" --redis "$TWIN_REDIS" --out artifacts/release-check/sick/exhausted --exhaust
}

check_rates() {
  local nodes=artifacts/bin/StreamNodes/release/StreamNodes.dll
  build_release "$newest_release"
  build_released_host StreamNodes
  trial rates --program "$nodes" --from "$released_tree/$nodes"
}

check_services() {
  local app=artifacts/bin/CatalogApp/release/CatalogApp.dll
  build_release "$newest_release"
  build_released_host CatalogApp
  trial services --program "$app" --from "$released_tree/$app"
}

check_routing() {
  local app=artifacts/bin/RoutingApp/release/RoutingApp.dll
  build_release "$newest_release"
  build_released_host RoutingApp
  trial routing --program "$app" --from "$released_tree/$app"
}

check_full() {
  local app=artifacts/bin/SessionApp/release/SessionApp.dll
  trial full --program "$app" --out artifacts/release-check/full
  build_release "$newest_release"
  build_released_host SessionApp
  trial full --program "$app" --from "$released_tree/$app" --out artifacts/release-check/full-upgrade
}

check_memory() {
  trial memory --program artifacts/bin/SessionApp/release/SessionApp.dll --out artifacts/release-check/memory
}

# test_with PROJECT FILTER PROPERTY...: builds apart, or it would replace the tests that the other stages run.
test_with() {
  run_tests dotnet test "tests/$1" -c Release --artifacts-path artifacts/frameworks -p:CompileAhead=false --filter "${@:2}"
}

check_frameworks() {
  local newest=(-p:HybridCacheVersion=11.0.1 -p:FusionCacheVersion=2.9.0)
  TWIN_SEEDS=500 test_with NodeGroups.Caching.Tests TestCategory!=Slow "${newest[@]}"
  test_with NodeGroups.Caching.Tests VirtualMemberTests "${newest[@]}" -p:DynamicCodeSupport=false
  test_with NodeGroups.Tests 'FeatureFlagTests|TestCategory=Twin' -p:FeatureManagementVersion=4.7.0

  # In CI, YARP brings a later version than the oldest that we accept.
  test_with NodeGroups.AspNetCore.Tests 'Discovery|BusyService|OfferedPort' -p:DiscoveryVersion=10.0.0

  # SignalR comes with the runtime. CI has the installed one.
  test_with NodeGroups.SignalR.Tests 'TestCategory!=Slow|TestCategory=Twin' \
    -p:UseCurrentRuntimeIdentifier=true -p:SelfContained=true -p:RuntimeFrameworkVersion=10.0.0
}

require_namespaces() {
  install_programs ip
  ip netns add "nodegroups-check-$$" || skip 'It needs Linux, root and the right to make network namespaces.'
  ip netns del "nodegroups-check-$$"
}

check_network() {
  require_namespaces
  trial cut --hosts 6 --seconds 14
  trial cut --hosts 3 --seconds 14 --link
  trial pods
  trial prices
  run_built NodeGroups.Benchmarks links --nodes 6 --bytes 1000 --seconds 3 --warm-up 2 --plot "$work/links.svg"
  trial flood --seconds 3
}

check_stress() {
  trial stress --seconds 3
  trial stress --case chaos --seconds 20
}

check_overload() {
  local strategy
  for strategy in auto tree plumtree push; do
    trial overload --strategy "$strategy"
  done
  trial overload --nodes 4 --publishers 1 --messages 100 --last 0
}

check_orphans() {
  trial orphans --times 2
}

check_together() {
  trial together --times 5
}

check_starts() {
  local app=artifacts/bin/JobApp/release/JobApp.dll
  require_namespaces
  build_release "$newest_release"
  build_released_host JobApp
  trial starts --program "$app" --from "$released_tree/$app" --out artifacts/release-check/starts
}

check_fuzzer() {
  run_built NodeGroups.Fuzzing --executions 1000
}

check_seeds() {
  run_tests dotnet test NodeGroups.sln -c Release --no-build --filter TestCategory=Soak
}

check_campaigns() {
  run_built NodeGroups.Campaign everything --seeds 1..500
  run_built NodeGroups.Campaign year --days 0.01
  run_built NodeGroups.Campaign owners --seeds 1..40
  run_built NodeGroups.Campaign sick --ladder
  run_built NodeGroups.Campaign flow
  run_built NodeGroups.Campaign sick --links --seeds 1..60 --minutes 1
  run_built NodeGroups.Campaign sick --large-links --seeds 1..30 --minutes 1
  run_built NodeGroups.Campaign loss --node-hours 1
  run_built NodeGroups.Campaign speed --hours 0.2 --seeds 5
  NODEGROUPS_SEED=1 NODEGROUPS_SEEDS=1 NODEGROUPS_CASE=tree/Loss \
    run_tests dotnet test tests/NodeGroups.Simulation.Tests -c Release --no-build \
    --filter 'Name=StrategyCampaign|Name=Campaign|Name=LossCampaign|Name=OrderCampaign|Name~HealedCutCampaign'
  run_tests dotnet test tests/NodeGroups.Simulation.Tests -c Release --no-build --filter 'Name~thousand_rumors&Name~auto'
}

check_compare() {
  compare_with_newest_release 1..250
}

check_planted_bugs() {
  eng/find-planted-bugs.sh --one-each
}

check_experiments() {
  experiment spread --strategy tree --nodes 5000 --loss 0.05
  experiment compare --largest 300 --page no --out "$work"
  experiment growth --largest 0 --plot "$work/growth.svg"
  experiment pace --count 10
  experiment secured --nodes 20 --rounds 1 --seconds 1
  experiment streams --case burst --rounds 1
  experiment streams --case load --payload 64 --seconds 3
  experiment streams --case stopped --seconds 3
  experiment streams --case throttled --rate 20000 --seconds 3
  run_built Cluster --nodes 40 --rumors 5 --tags --join 4
}

check_benchmarks() {
  local without_redis=()
  (install_programs redis-server) || without_redis=(--without-redis)
  run_built NodeGroups.Benchmarks peers --nodes 4 --callers 2 --rounds 1 --warm-up 0.2
  run_built NodeGroups.Benchmarks sizes --steps 1 --seconds 0.05
  run_built NodeGroups.Benchmarks subscriptions --most 100 --messages 20
  run_built NodeGroups.Benchmarks links --virtual --nodes 4 --bytes 100000 --seconds 1 --beside channel
  run_built NodeGroups.Benchmarks values --nodes 3 --changes 10 --entries 16
  run_built NodeGroups.Benchmarks caches --removals 20 --keys 20 "${without_redis[@]}"
  run_built NodeGroups.Benchmarks eviction --limit 2 --seconds 0.2
  run_built NodeGroups.Benchmarks hubs --rounds 1 --seconds 0.05 --messages 20
  run_built NodeGroups.Benchmarks clients --clients 30 --rounds 1 --seconds 0.05
  run_built NodeGroups.Benchmarks faults --restarts 1
  run_built NodeGroups.Benchmarks routing --rounds 1 --warm-up 0 --round-trip 1.5
  run_built NodeGroups.Benchmarks routing --rounds 1 --warm-up 0 --unrouted
  run_built NodeGroups.Benchmarks --job dry --inProcess --filter '*' --artifacts "$work/benchmarks"
  has_program redis-server || skip 'All ran, but not beside Redis: redis-server is missing.'
  run_built NodeGroups.Benchmarks footprint --seconds 0.1
  run_built NodeGroups.Benchmarks sessions --seconds 0.05
  run_built NodeGroups.Benchmarks limits --seconds 0.05 --warm-up 0 --keys 100
  install_programs nats-server
  run_built NodeGroups.Benchmarks brokers --rounds 1 --seconds 0.2
}

check_peers() {
  install_programs redis-server
  dotnet build benchmarks/NodeGroups.Frameworks -c Release
  dotnet build benchmarks/NodeGroups.Frameworks -c Release --no-dependencies -p:Analyze=true
  run_built NodeGroups.Frameworks --rounds 1 --warm-up 0
}

check_install() {
  follow_readme
}

check_released() {
  build_released_programs --with-app-host
}

check_native() {
  local sample
  install_programs gcc
  for sample in StandaloneNode Cluster; do
    # They are built apart, or they would replace the programs that the other stages run.
    dotnet publish "samples/$sample" -c Release -p:PublishAot=true --artifacts-path artifacts/native -o "$work/$sample"
  done
  "$work/Cluster/Cluster" --mode processes --nodes 20

  dotnet publish tests/Hosts/EveryIntegration -c Release -p:PublishAot=true --artifacts-path artifacts/native \
    -o "$work/EveryIntegration" | tee "$work/compiler.log"
  [ "$(grep -cE 'IL[0-9]{4}: (Assembly .)?NodeGroups|will always throw' "$work/compiler.log")" -eq 0 ]
  "$work/EveryIntegration/EveryIntegration"

  # The host runs until its input is closed.
  coproc host { exec "$work/StandaloneNode/nodegroups-node" --stdin watch; }
  local pid=$! input=${host[1]}
  grep -m 1 '^ready {' <&"${host[0]}"
  exec {input}>&-
  wait "$pid"
}

check_start() {
  pack_as_readme_says
  as_new_user eng/check-start.sh "$work/Started"
}

# Follows the README of samples/Deployment up to a single instance, which must serve the shop.
run_copy_of_sample() (
  local url
  copy_deployment_sample
  publish_deployment_sample
  cd "$work/home/orders"
  tools/nodegroups key new | grep -q ^ngkey1_
  coproc shop { exec env "HOME=$work/home" dotnet bin/app/Deployment.dll --urls http://127.0.0.1:0; }
  trap 'kill $!' EXIT
  grep -m 1 'Now listening on' <&"${shop[0]}" >listening
  url=$(grep -o 'http:.*' listening)
  curl --fail --silent --show-error --max-time 30 "$url/shop" | grep 'Sign in'
)

check_image() {
  install_programs chromium curl nginx
  run_copy_of_sample
  export NODEGROUPS_BROWSER_REQUIRED=1 NODEGROUPS_NGINX_REQUIRED=1
  run_tests dotnet test NodeGroups.sln -c Release --no-build --filter TestCategory=ReleaseCheck
}

check_manifests() {
  require_namespaces
  install_programs nginx openssl systemd-analyze
  has_program micromamba || skip 'It needs micromamba to fetch Compose and Kubernetes.'
  micromamba create -y -p "$work/validators" -c conda-forge docker-compose kubernetes-client kubernetes-server etcd
  mkdir "$work/manifests"
  PATH=$PATH:/usr/sbin:$work/validators/bin eng/check-manifests.sh "$work/manifests"
}

check_site() {
  eng/build-site.sh
}

# follow_page PAGE FOLDER VARIABLE=VALUE...: once in a check.
follow_page() {
  [ ! -d "$work/$2" ] || return 0
  install_programs curl
  pack_as_readme_says
  mkdir "$work/$2"
  as_new_user "${@:3}" eng/check-tutorial.sh "docs/$1.md" "$work/$2"
}

check_tutorial() {
  local page
  for page in getting-started deployment; do
    follow_page "$page" "$page"
  done
  install_programs zsh
  follow_page getting-started zsh "TUTORIAL_ZSH=$(command -v zsh)"
}

check_powershell() {
  dotnet tool install PowerShell --version 7.6.10 --tool-path "$work/pwsh"
  export POWERSHELL_TELEMETRY_OPTOUT=1 POWERSHELL_UPDATECHECK=Off
  follow_page getting-started powershell "TUTORIAL_POWERSHELL=$work/pwsh/pwsh"
}

check_unchanged() {
  follow_page getting-started getting-started
  as_new_user eng/check-unchanged.sh "$work/getting-started"
}

check_aspire() {
  install_programs curl jq
  dotnet build samples/Aspire/AppHost -c Release
  dotnet build samples/Aspire/Shop -c Release --no-dependencies -p:Analyze=true
  dotnet build samples/Aspire/AppHost -c Release --no-dependencies -p:Analyze=true
  eng/check-aspire.sh artifacts/bin/AppHost/release/AppHost.dll / --traces
}

check_machines() {
  test_clean_clone_on_one_core
}

check_net11() {
  test_on_runtime 11.0.0
}

check_windows() {
  local project
  start_wine
  for project in Tests Protocol.Tests Tool.Tests Conventions.Tests Deployment.Tests; do
    test_under_wine "NodeGroups.$project" eng/wine-tests.xml
  done
}

check_loopback() {
  require_namespaces
  test_with_one_loopback_address
}

check_workflow() {
  if ! has_program actionlint; then
    has_program micromamba || skip 'It needs actionlint, or micromamba to fetch it.'
    micromamba create -y -p "$work/actionlint" -c conda-forge actionlint
  fi
  PATH=$PATH:$work/actionlint/bin actionlint .github/workflows/*.yml
}

check_testing() {
  pack_as_readme_says
  eng/check-testing.sh --packages "$work/home/packages" xunit2:coverlet
}

check_blazor() {
  pack_as_readme_says
  mkdir "$work/blazor"
  as_new_user eng/check-blazor.sh "$work/blazor"
}

# All packages are in the cache after the build, so neither source is asked.
check_feeds() {
  cat >"$work/feeds.config" <<'END'
<configuration>
  <packageSources>
    <clear />
    <add key="public" value="https://public.invalid/index.json" />
    <add key="company" value="https://company.invalid/index.json" />
  </packageSources>
</configuration>
END
  dotnet restore src/NodeGroups.Protocol --configfile "$work/feeds.config" --artifacts-path "$work/feeds" -p:NuGetAudit=false
}

# stages_of NAME: prints the stages of that group, or that stage. Without a name, it prints all.
stages_of() {
  awk -v name="${1-}" 'name == "" || name == $1 || name == $2 { print $2 }' <<<"$stages"
}

chosen=()
demand=--require-all
for argument; do
  case $argument in
    --list | --help | -h)
      echo 'Usage: eng/check-release.sh [--allow-skipped] [GROUP_OR_STAGE...]'
      echo 'A stage that this machine cannot run fails the check, unless you pass --allow-skipped.'
      printf 'Without a name, it runs all of these:\n\n%-9s %-12s %s\n%s\n' GROUP STAGE CHECKS "$stages"
      exit 0
      ;;
    --allow-skipped) demand= ;;
    *)
      names=$(stages_of "$argument")
      [[ -n $argument && -n $names ]] ||
        { echo "There is no group, stage or option '$argument'. eng/check-release.sh --list names them." >&2; exit 2; }
      mapfile -t -O ${#chosen[@]} chosen <<<"$names"
      ;;
  esac
done

[ ${#chosen[@]} -gt 0 ] || mapfile -t chosen < <(stages_of)
mapfile -t chosen < <(printf '%s\n' "${chosen[@]}" | awk '!seen[$0]++')
start_check artifacts/release-check
stage build 20m build_solution || finish
for name in "${chosen[@]}"; do
  stage "$name" 45m "check_${name//-/_}"
done
finish "$demand"
