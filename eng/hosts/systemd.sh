# shellcheck shell=bash
# The steps of guest.sh with systemd.

key_file=/etc/orders/nodegroups.key

set_up() {
  systemctl --version | sed -n 1p
  follow systemd-install
}

# The first command publishes, which has happened outside the guest.
deploy() {
  as_user "cp -rT /check/published bin/app"
  as_user "$(readme_command systemd-deploy "$orders/README.md" | sed 1d)"
}

kill_instance() {
  systemctl kill --signal KILL orders@8082
  await has_restarted
}

has_restarted() {
  [ "$(systemctl show --value --property NRestarts orders@8082)" -gt 0 ]
}

# The three steps of docs/security.md.
replace_key() {
  local old new
  old=$(<$key_file)
  new=$(as_user 'tools/nodegroups key new')
  restart_with_keys "$old" "$new"
  restart_with_keys "$new" "$old"
  restart_with_keys "$new"
  [ "$(</run/credentials/orders@8081.service/nodegroups)" = "$new" ]
}

restart_with_keys() {
  printf '%s\n' "$@" >$key_file
  follow systemd-restart
}

operator_password() {
  cut -d = -f 2 /etc/orders/environment
}

print_logs() {
  journalctl --no-pager --no-hostname --unit 'orders@*'
}
