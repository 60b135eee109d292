# shellcheck shell=bash
# Uses the sample's shop as a customer, with any host. The caller defines "request", which is curl with cookies, and
# "operator_password".

shop=http://127.0.0.1:8080

# await COMMAND...: repeats the command for up to ten minutes, until it succeeds.
await() {
  local end=$((SECONDS + 600))
  until "$@"; do
    [ $SECONDS -lt $end ] || return 1
    sleep 3
  done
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
