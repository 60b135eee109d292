#!/usr/bin/env bash
# Runs in the guest of eng/check-hosts.sh. It operates the sample as a user with sudo, and checks one basket after each
# step. systemd.sh and compose.sh have the steps of each host.
# Usage: guest.sh systemd|compose
set -Eeuo pipefail
cd /check
# shellcheck source=eng/readme.sh
source readme.sh
# shellcheck source=eng/hosts/basket.sh
source basket.sh
# shellcheck source=/dev/null
source "$1.sh"
trap 'echo "Exit code $? at: $BASH_COMMAND"; print_logs' ERR

orders=/home/alice/orders

as_user() {
  runuser --login alice --command "cd orders && set -e && $1"
}

# follow NAME: runs those commands of the sample's README.
follow() {
  local commands
  commands=$(readme_command "$1" $orders/README.md)
  as_user "$commands"
}

request() {
  curl --fail --silent --max-time 120 --cookie cookies --cookie-jar cookies "$@"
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
