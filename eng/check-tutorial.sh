#!/usr/bin/env bash
# Follows a page of the manual step by step, and compares with the outputs that it shows. Ports become free ones.
# Usage: eng/check-tutorial.sh PAGE FOLDER
# PAGE is a path from the repository's root, such as docs/deployment.md. FOLDER is empty. NuGet must find the packages.
# With TUTORIAL_POWERSHELL set to the path of pwsh, the commands run in that shell.
# With TUTORIAL_ZSH set to the path of zsh, they are pasted at its interactive prompt, as on macOS.
#
# The comment above a block of the page says what the block is:
#   none, above bash or sh      commands for the reader's terminal; all must succeed
#   output                      all that those commands print
#   output: in any order        the same, but the lines may have another order
#   output: among other lines   some of the lines that they print
#   file: NAME                  the content of a file
#   start: NAME                 a command that keeps running in a terminal of its own
#   log: NAME...                lines that must appear in those terminals
#   excerpt                     a part of a program or of its output, which is not followed
# Two comments stand alone, for what the page's text tells the reader to do:
#   clone                       the following commands run in a copy of the repository
#   stop: NAME                  that terminal's command gets SIGTERM, and must end with code 0
# In outputs and logs, ... stands for any text. A link <http://...> must lead to the live page.
# A number of five digits is one that the system chooses. The first log line that has it tells the real one.
set -euo pipefail
[ $# -eq 2 ] || { echo 'Usage: eng/check-tutorial.sh PAGE FOLDER' >&2; exit 2; }
root=$(realpath "$(dirname "$0")/..")
page=$(cd "$root" && realpath -e "$1")
cd "$2"
terminals=$(mktemp -d)
printed=$terminals/printed
declare -A started=()
chosen_numbers=''

# Each terminal is a process group, so that a signal reaches both "dotnet run" and the application.
close_terminals() {
  local code=$? name
  for name in "${!started[@]}"; do
    kill -- "-${started[$name]}" 2>/dev/null || true
  done
  wait
  for name in "${!started[@]}"; do
    printf '\n--- %s\n%s\n' "$name" "$(cat "$terminals/$name")"
  done
  if [ "$code" -ne 0 ] && [ -s "$printed" ]; then
    printf '\n--- the last commands printed\n%s\n' "$(cat "$printed")"
  fi
  rm -rf "$terminals"
  [ "$code" -eq 0 ] || printf '\nFAILED at this part of %s:\n%s\n' "${page#"$root/"}" "${step-}"
}
trap close_terminals EXIT
trap 'exit 1' INT TERM

# A sed program that gives each port of the page one at which nothing listens, below the range for outgoing connections.
free_ports() {
  local port=$((20000 + RANDOM % 10000)) shown
  for shown in $(grep -oE '127\.0\.0\.1:[0-9]{4}\b' "$page" | cut -d: -f2 | sort -u); do
    port=$((port + 1))
    while (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do
      port=$((port + 1))
    done
    printf 's/\\b%s\\b/%s/g;' "$shown" "$port"
  done
}

# pattern TEXT: the text as a regular expression, in which all is meant as it stands but "..." and nodes' ids.
pattern() {
  sed 's/[][\.*^$+?(){}|]/\\&/g; s/\\\.\\\.\\\./.*/g; s/\\([0-9a-f]\{8\}\\)/\\([0-9a-f]{8}\\)/g' <<<"$1"
}

# resolve TEXT: puts the numbers that the system has chosen so far in place of those of the page.
resolve() {
  sed "$chosen_numbers" <<<"$1"
}

# await_line LINE NAME...: waits until one of the terminals shows the line, for as long as all of them run.
await_line() {
  local expected name number='' deadline=$((SECONDS + 60))
  expected=$(pattern "$(resolve "$1")")
  if [[ $expected =~ NUMBER[0-9]{5} ]]; then
    number=${BASH_REMATCH[0]}
    expected=${expected/$number/([0-9]+)}
  fi
  step="The log of ${*:2} has no line: $1"
  shift
  until (cd "$terminals" && grep -qxE -- "$expected" "$@"); do
    for name in "$@"; do
      kill -0 "${started[$name]}"
    done
    [ "$SECONDS" -lt "$deadline" ]
    sleep 0.1
  done
  if [ -n "$number" ]; then
    [[ $(cd "$terminals" && grep -hxE -- "$expected" "$@") =~ $expected ]]
    chosen_numbers+="s/$number/${BASH_REMATCH[1]}/g;"
  fi
}

# paste_into_zsh TEXT: an interactive zsh has no comments, and rejects a pattern without a match. The folder and the
# environment last, as in one terminal. An open quote swallows the last line, so that no folder is written.
paste_into_zsh() {
  local variable
  rm -f "$terminals/folder"
  printf '%s\n' 'setopt err_exit no_prompt_sp no_prompt_cr' "{ $1" "} </dev/null" \
    "env -0 >'$terminals/environment'; pwd >'$terminals/folder'" | PS1='' PS2='' "$TUTORIAL_ZSH" -f -i -s
  cd "$(cat "$terminals/folder")"
  while IFS= read -r -d '' variable; do
    [[ $variable =~ ^(_|SHLVL|PS[12]|PWD|OLDPWD)= ]] || export "${variable?}"
  done <"$terminals/environment"
}

# type_commands TEXT: runs them as in the reader's terminal, where "cd" lasts.
type_commands() {
  if [ -n "${TUTORIAL_ZSH-}" ]; then
    paste_into_zsh "$1"
    return
  fi
  if [ -z "${TUTORIAL_POWERSHELL-}" ]; then
    eval "$1"
    return
  fi
  "$TUTORIAL_POWERSHELL" -NoProfile -Command "\$ErrorActionPreference = 'Stop'
    \$PSNativeCommandUseErrorActionPreference = \$true
    $1
    Set-Content '$terminals/folder' \$PWD.Path"
  cd "$(cat "$terminals/folder")"
}

stop_terminal() {
  step="$1 did not end with code 0 after SIGTERM."
  kill -- "-${started[$1]}"
  wait "${started[$1]}"
}

# A build in the repository itself would tie its build output to the caller's package cache.
enter_clone() {
  mkdir clone
  cd clone
  tar -c -C "$root" --exclude=./artifacts --exclude=./.git . | tar -x
}

# follow MARKER LANGUAGE TEXT: does what one block asks for.
follow() {
  local marker=$1 language=$2 text=$3 name=${1#*: } line
  step=$text
  case $language/$marker in
    */excerpt) ;;
    bash/ | sh/)
      printf '$ %s\n' "$text"
      # curl shows its progress on standard error, which is not compared.
      type_commands "$text" </dev/null >"$printed"
      cat "$printed"
      ;;
    text/output)
      [[ $(cat "$printed") =~ ^$(pattern "$text")$ ]]
      ;;
    'text/output: in any order')
      diff <(sort "$printed") <(sort <<<"$text")
      ;;
    'text/output: among other lines')
      while IFS= read -r line; do
        step="The commands did not print: $line"
        grep -qxE -- "$(pattern "$line")" "$printed"
      done <<<"$text"
      ;;
    */'file: '*)
      printf '%s\n' "$text" >"$name"
      ;;
    'bash/start: '* | 'sh/start: '*)
      printf '%s$ %s\n' "$name" "$text"
      : >"$terminals/$name"
      set -m
      "${TUTORIAL_POWERSHELL:-bash}" -c "$text" </dev/null >>"$terminals/$name" 2>&1 &
      started[$name]=$!
      set +m
      ;;
    'text/log: '*)
      while IFS= read -r line; do
        # shellcheck disable=SC2086 # several names
        await_line "$line" $name
      done <<<"$text"
      ;;
    *)
      step="This block has no comment that says what it is: $text"
      return 1
      ;;
  esac
}

mapfile -t lines < <(sed "s/\\b[0-9]\\{5\\}\\b/NUMBER&/g; $(free_ports)" "$page")
marker='' language='' block='' inside=false
for row in "${lines[@]}"; do
  [[ $row != *NUMBER* ]] || row=$(resolve "$row")
  if $inside && [ "$row" = '```' ]; then
    follow "$marker" "$language" "${block%$'\n'}"
    marker='' inside=false
  elif $inside; then
    block+=$row$'\n'
  elif [[ $row == '```'* ]]; then
    language=${row#'```'} block='' inside=true
  elif [ "$row" = '<!-- clone -->' ]; then
    enter_clone
  elif [[ $row =~ ^'<!-- stop: '(.*)' -->'$ ]]; then
    stop_terminal "${BASH_REMATCH[1]}"
  elif [[ $row =~ ^'<!-- '(.*)' -->'$ ]]; then
    marker=${BASH_REMATCH[1]}
  elif [[ $row =~ '<'(http://127\.0\.0\.1:[^>]+)'>' ]]; then
    step=$row
    html=$(curl --silent --show-error --fail "${BASH_REMATCH[1]}")
    [[ $html == *'<title>Cluster</title>'* ]]
  fi
done

step='The page starts no process.'
[ "${#started[@]}" -gt 0 ]
