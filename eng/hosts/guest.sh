#!/usr/bin/env bash
# Runs in the guest of eng/check-hosts.sh. It operates the sample as a user with sudo, and checks one basket after each
# step. systemd.sh and compose.sh have the steps of each host.
# Usage: guest.sh systemd|compose
set -Eeuo pipefail
cd /check
source readme.sh
# shellcheck source=/dev/null
source "$1.sh"
trap 'echo "Exit code $? at: $BASH_COMMAND"; print_logs' ERR

orders=/home/alice/orders
shop=http://127.0.0.1:8080

as_user() {
  runuser --login alice --command "cd orders && set -e && $1"
}

# follow NAME: runs those commands of the sample's README.
follow() {
  local commands
  commands=$(readme_command "$1" $orders/README.md)
  as_user "$commands"
}

# await COMMAND...: repeats the command for up to ten minutes, until it succeeds.
await() {
  local end=$((SECONDS + 600))
  until "$@"; do
    [ $SECONDS -lt $end ] || return 1
    sleep 3
  done
}

request() {
  curl --fail --silent --max-time 120 --cookie cookies --cookie-jar cookies "$@"
}

# submit FORM FIELD=VALUE
submit() {
  local token
  token=$(request $shop/shop | sed -n 's/.*name="__RequestVerificationToken" value="\([^"]*\)".*/\1/p' | sed -n 1p)
  request --show-error "$shop/shop/$1" --data "$2" --data "__RequestVerificationToken=$token"
}

has_three_members() {
  [ "$(request $shop/ | grep -c ' greets ')" -eq 3 ]
}

all_instances_serve() {
  has_three_members && [ "$(for _ in {1..12}; do request $shop/shop | grep footer; done | sort -u | wc -l)" -eq 3 ]
}

# check_basket STEP: adds an item, and expects the items of all steps from each instance.
check_basket() {
  await all_instances_serve
  submit basket "item=$1"
  printf '<li>%s</li>' "$1" >>basket
  for _ in {1..12}; do
    request $shop/shop >page
    grep -qF "<ul>$(<basket)</ul>" page || { cat page; return 1; }
  done
  echo "After $SECONDS s: the basket is complete after the step '$1'."
}

check_live_page() {
  request --show-error --output /dev/null --user "operator:$(operator_password)" $shop/cluster/
}

create_user() {
  useradd --create-home --shell /bin/bash --groups docker alice
  echo 'alice ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/alice
  mv orders $orders
  chown -R alice: $orders
}

if [ ! -e has-rebooted ]; then
  create_user
  set_up
  deploy
  await all_instances_serve
  submit sign-in name=alice
  check_basket installation
  check_live_page

  echo '// A later version' >>$orders/Program.cs
  deploy
  check_basket deployment
  kill_instance
  check_basket kill
  replace_key
  check_basket key
  touch has-rebooted
  systemctl reboot
else
  check_basket reboot
  print_logs
  echo 'The basket has survived all steps.'
  systemctl poweroff
fi
