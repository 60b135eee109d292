# shellcheck shell=bash disable=SC2154 # shares variables with eng/stages.sh
# Runs the README's tests as on other machines, for eng/check-release.sh. Source eng/steps.sh and eng/tests.sh first.

# marked_processes MARK: prints the ids of the processes that have this entry in their environment. Unlike a process
# group, it also stays with orphans and with children in a session of their own.
marked_processes() {
  grep -lszxF -- "$1" /proc/[0-9]*/environ | cut -d / -f 3 || true
}

# list_left_processes MARK: leaves out the build servers, which the SDK keeps for its next build.
list_left_processes() {
  local id
  for id in $(marked_processes "$1"); do
    echo "$id $(tr '\0' ' ' <"/proc/$id/cmdline")"
  done | grep -vE 'VBCSCompiler|MSBuild\.dll|rzc\.dll' || true
}

# run_leaving_no_process COMMAND...: fails if the command does, or if a process that it has started outlives it.
run_leaving_no_process() (
  mark=CHECK_MARK=$work code=0
  trap 'marked_processes "$mark" | xargs -r kill -KILL 2>/dev/null || true' EXIT
  env "$mark" "$@" || code=$?

  left=$(list_left_processes "$mark")
  if [ -n "$left" ]; then
    printf 'These processes were left:\n%s\n' "$left"
    exit 1
  fi
  exit "$code"
)

test_clean_clone_on_one_core() {
  local clone="$work/clean clone" results=$PWD/artifacts/test-results/machines command core code=0
  has_program taskset || skip 'It needs taskset.'
  core=$(awk -F '[\t,-]' '/^Cpus_allowed_list/ { print $2 }' /proc/self/status)
  git clone --quiet . "$clone"
  cd "$clone" || return
  command=$(readme_command test)
  unset DOTNET_TieredPGO

  # Without a compiler server of its own, the build would use one that runs on all cores.
  run_tests run_leaving_no_process "SharedCompilationId=machines-$$" taskset -c "$core" bash -ec "$command" || code=$?
  [ ! -d artifacts/test-results ] || cp -r artifacts/test-results "$results"
  return "$code"
}

# Runs the quick tests of all packages in a network namespace whose loopback is that of macOS.
test_with_one_loopback_address() {
  run_tests unshare --net bash -ec '
    ip link set lo up
    ip address del 127.0.0.1/8 dev lo
    ip address add 127.0.0.1/32 dev lo
    dotnet test NodeGroups.sln -c Release --no-build --filter TestCategory!=Slow'
}
