#!/usr/bin/env bash
# Operates the sample in ~/orders under Kubernetes, for eng/check-hosts.sh, and checks one basket after each step.
# Usage: check.sh FOLDER, which has the files of the guest in "guest", and those of the image in "image"
set -Eeuo pipefail

# In a network namespace of their own, the control plane and the guest reach nothing else.
[ "${2-}" = --unshared ] || exec unshare --net "$0" "$1" --unshared
unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
here=$(realpath "$(dirname "$0")")
for file in ../../readme.sh ../basket.sh control-plane.sh machine.sh requests.sh steps.sh; do
  # shellcheck source=/dev/null
  source "$here/$file"
done
cd "$1"
trap 'jobs -p | xargs -r kill -KILL' EXIT
trap 'echo "Exit code $? at: $BASH_COMMAND" >&2; [ $BASH_SUBSHELL -gt 0 ] || print_logs' ERR

start_control_plane
start_machine
watch_endpoints

install_sample
watch_pods
submit sign-in name=alice
check_basket installation
check_live_page

under_load evict_pod
check_basket eviction
exceed_memory_limit
check_basket memory
under_load replace_key
check_basket key
under_load deploy_later_version
check_basket deployment
scale_to_zero_and_back
check_basket zero

check_exit_codes
print_logs
echo 'The basket has survived all steps.'
