# shellcheck shell=bash
# Runs the stages of a check, for .ci/run and eng/check-release.sh. Each stage prints one line, and a failed one also the
# end of its log. The last line counts the tests, and the stages that failed or were skipped outside a test.

set -uo pipefail

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_CLI_UI_LANGUAGE=en MSBUILDDISABLENODEREUSE=1
export no_proxy=localhost,127.0.0.1,${no_proxy:-${NO_PROXY-}}
export skipped_code=77

# No compiler or other program of a check runs long enough to earn back the time that the runtime spends on profiling it.
export DOTNET_TieredPGO=0

failed_stages=()
failed_outside_tests=0
skipped_stages=()

# start_check FOLDER: makes the folder for the logs, and makes the folder $work, which is outside the tree.
start_check() {
  logs=$1
  rm -rf artifacts/test-results
  mkdir -p "$logs" artifacts/test-results
  work=$(mktemp -d) || exit 1
  trap 'rm -rf "$work"' EXIT
  export work

  # Each stage runs in a shell of its own, which knows the functions of this one and its exported variables.
  declare -f >"$work/functions.sh"
}

# stage NAME TIMEOUT COMMAND...: runs a program or a function with its output in a log. A function ends at its first error.
stage() {
  local name=$1 limit=$2 log=$logs/$1.log start=$SECONDS code=0
  shift 2

  # timeout makes a process group, which Ctrl+C does not reach by itself.
  # shellcheck disable=SC2016 # the stage's shell expands it
  timeout --kill-after=30s "$limit" bash -Eeuo pipefail -O inherit_errexit \
    -c 'source "$0"; trap name_failed_command ERR; "$@"' "$work/functions.sh" "$@" </dev/null >"$log" 2>&1 &
  trap 'end_group $!; exit 130' HUP INT TERM
  wait $! || code=$?

  if [ "$code" -eq 0 ]; then
    printf 'ok      %-16s %4d s\n' "$name" $((SECONDS - start))
  elif [ "$code" -eq "$skipped_code" ] && [[ $(tail -n 1 "$log") == 'Skipped: '* ]]; then
    printf 'skipped %-16s %s\n' "$name" "$(sed -n '$s/^Skipped: //p' "$log")"
    skipped_stages+=("$name")
  else
    printf 'FAILED  %-16s %4d s  (exit code %d, limit %s)\n' "$name" $((SECONDS - start)) "$code" "$limit"
    [ "$code" -ne 124 ] || echo 'The time limit was reached.' | quote
    end_group $!
    failed_stages+=("$name")
    if grep -q '^Failed! ' "$log"; then
      grep -A 8 '^  Failed ' "$log" | quote
      grep -A 2 -E '^(The active test run was aborted|TearDown failed|These processes were left)' "$log" | quote
    else
      failed_outside_tests=$((failed_outside_tests + 1))
      quote <"$log"
    fi
    return 1
  fi
}

name_failed_command() {
  echo "Exit code $? in ${FUNCNAME[1]-the stage}, at or before: $BASH_COMMAND" >&2
}

# end_group ID: ends what a stage has left running. It has ten seconds to clean up.
end_group() {
  kill -- "-$1" || return 0
  for _ in {1..50}; do
    kill -0 -- "-$1" || return 0
    sleep 0.2
  done
  kill -KILL -- "-$1"
} 2>/dev/null

quote() {
  tail -n 80 | cut -c 1-300 | sed 's/^/        | /'
}

# skip REASON: ends a stage that this machine cannot run.
skip() {
  echo "Skipped: $1"
  exit "$skipped_code"
}

# count_tests COUNTER: sums a counter, or several as in "a|b", over the results of all test runs.
count_tests() {
  grep -rhoE --include '*.trx' '<Counters [^>]*>' artifacts/test-results |
    grep -oE " ($1)=\"[0-9]+" | awk -F '"' '{ sum += $2 } END { print sum + 0 }'
}

# print_slowest_fixtures: fixtures run side by side, so their seconds add up to more than their stages took.
print_slowest_fixtures() {
  echo 'The ten slowest fixtures:'
  grep -rhE --include '*.trx' '<(UnitTestResult|Execution|TestMethod) ' artifacts/test-results | awk '
    function attribute(name) {
      match($0, " " name "=\"[^\"]*")
      return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3)
    }
    /<UnitTestResult / {
      split(attribute("duration"), time, ":")
      seconds[attribute("executionId")] = 3600 * time[1] + 60 * time[2] + time[3]
    }
    /<Execution / { execution = attribute("id") }
    /<TestMethod / { sums[attribute("className")] += seconds[execution] }
    END { for (fixture in sums) printf "%12d s  %s\n", sums[fixture], fixture }' | sort -rn | sed 10q
}

# finish [--require-all]: ends the check. With that option, a skipped stage fails it.
finish() {
  local code=$((${#failed_stages[@]} > 0))
  printf '%-24s %4d s\n' 'all stages' "$SECONDS"
  [ ${#failed_stages[@]} -eq 0 ] || echo "Failed: ${failed_stages[*]}. The whole logs are in $logs."
  if [[ ${1-} == --require-all && ${#skipped_stages[@]} -gt 0 ]]; then
    echo "Skipped: ${skipped_stages[*]}. That fails the check, unless you pass --allow-skipped."
    code=1
  fi
  printf '%d passed, %d failed, %d skipped\n' \
    "$(count_tests passed)" \
    $(($(count_tests 'failed|error|timeout|aborted') + failed_outside_tests)) \
    $(($(count_tests total) - $(count_tests executed) + ${#skipped_stages[@]}))
  exit "$code"
}

has_program() {
  PATH=$PATH:/usr/sbin command -v "$1" >/dev/null
}

# install_programs PROGRAM...: installs the Debian packages of those that are missing.
install_programs() {
  local program missing=()
  for program; do
    has_program "$program" && continue
    case $program in
      chromium) [ -n "${NODEGROUPS_BROWSER-}" ] || missing+=(chromium) ;;
      gcc) has_program clang || missing+=(gcc libc6-dev) ;;
      wine) missing+=(wine wine64) ;;
      qemu-system-x86_64) missing+=(qemu-system-x86) ;;
      mke2fs) missing+=(e2fsprogs) ;;
      ip) missing+=(iproute2) ;;
      systemd-analyze) missing+=(systemd) ;;
      *) missing+=("$program") ;;
    esac
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  if ! has_program apt-get || [ "$(id -u)" -ne 0 ]; then
    skip "Without root and apt-get, you have to install these yourself: ${missing[*]}"
  fi
  apt-get update
  DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "${missing[@]}"
}
