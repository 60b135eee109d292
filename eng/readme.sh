# shellcheck shell=bash
# Reads commands from a README, so that checks run what users type.

# readme_command NAME [FILE]: prints the commands under the marker <!-- command: NAME -->, and fails without any.
readme_command() {
  local file=${2-README.md}
  awk -v marker="<!-- command: $1 -->" '
    index($0, marker) { found = 1; next }
    found && /^```/ { if (fence++) exit; next }
    found && fence' "$file" | grep . || { echo "$file has no command '$1'." >&2; return 1; }
}
