# shellcheck shell=bash disable=SC2154 # shares variables with eng/stages.sh
# Runs tests for the checks, and accounts for their processor time. Source eng/stages.sh first.

# These take longest, so they start first, and the others fill the cores at the end.
export longest_test_projects='Testing Scenarios Simulation Browser'

# run_tests COMMAND...: also fails if no test ran, for which "dotnet test" exits with 0.
run_tests() {
  local log=$work/tests-$BASHPID.log
  "$@" | tee "$log" || return
  grep -q '^Passed! ' "$log" || { echo "No test matches the filter: $*"; return 1; }
}

run_readme_tests() {
  local command
  command=$(readme_command test)
  run_tests bash -ec "$command --no-build"
}

list_test_projects() {
  local name
  {
    for name in $longest_test_projects; do
      echo "tests/NodeGroups.$name.Tests"
    done
    printf '%s\n' tests/*.Tests
  } | awk '!seen[$0]++'
}

# run_rest_of PROJECT: runs those of its tests that the README's command has left, and prints their output in one piece.
run_rest_of() {
  local filter='TestCategory!=ReleaseCheck' output code=0
  if grep -qF "${1##*/}.csproj" tests/Core.slnf; then
    filter+='&TestCategory=Slow'
  fi
  output=$(run_tests dotnet test "$1" -c Release --no-build --filter "$filter" 2>&1) || code=1
  echo "$output"
  return "$code"
}

run_other_tests() {
  # These make tests fail that would skip themselves, so that nobody takes a skipped test for a passed one.
  export NODEGROUPS_BROWSER_REQUIRED=1
  if has_program nginx; then
    export NODEGROUPS_NGINX_REQUIRED=1
  fi

  # Idle threads that spin would take the cores from the other projects.
  export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0

  # Some tests wait for real time, so one project more than there are cores keeps all of them busy.
  # shellcheck disable=SC2016 # the inner shell expands it
  list_test_projects | xargs -n 1 -P $(($(nproc) + 1)) bash -o pipefail -c 'source "$0"; run_rest_of "$1"' "$work/functions.sh"
}

# record_test_times: lets the tests from now on record their processor time, as tests/Shared/ProcessorTimeAttribute.cs does.
record_test_times() {
  export NODEGROUPS_TEST_TIMES=$work/test-times
  mkdir "$NODEGROUPS_TEST_TIMES"
}

# print_test_times BUDGET: exceeding it fails nothing, because a slower machine needs more for the same tests.
print_test_times() {
  echo 'CPU time of the tests, with their child processes:'
  grep -rH '' "$NODEGROUPS_TEST_TIMES" | awk -F : '
    { sub(/.*\//, "", $1); sub(/\.seconds$/, "", $1); seconds[$1] += $2 }
    END { for (project in seconds) printf "%12d s  %s\n", seconds[project], project }' | sort -rn | awk -v budget="$1" '
    { print; sum += $1 }
    END {
      printf "%12d s  in all, of a budget of %d s\n", sum, budget
      if (sum > budget) print "OVER BUDGET: make the costliest repetition a soak. CONTRIBUTING.md says how."
    }'
}
