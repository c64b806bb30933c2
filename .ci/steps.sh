# shellcheck shell=bash
# Sourced by .ci/run. It runs steps, one group of them in the background, and prints a table of their
# times when the script ends, whether or not they have passed.

mkdir -p .cache
rows=$PWD/.cache/ci-times
background_log=$PWD/.cache/ci-background.log
background= # the process id, while targets run in the background
: >"$rows"
trap finish EXIT

# step NAME COMMAND...
step() {
  kill -0 "$background" 2>/dev/null || finish_background # fail early if one of its targets has failed
  timed "$@"
}

# The subshell keeps the processor time of a step apart from that of the background. It counts the
# processes that were waited for, and so leaves out those in containers.
timed() (
  step_name=$1
  step_start=$SECONDS
  shift
  printf '\n=== %s (%ds)\n' "$step_name" "$SECONDS"
  trap 'add_row $?' EXIT
  "$@"
)

add_row() { # the step's exit status
  local used=$rows.$BASHPID
  [ "$1" -eq 0 ] || step_name+=": FAILED"
  times >"$used" # in a pipe, it would report on a new subshell
  awk -v elapsed=$((SECONDS - step_start)) -v name="$step_name" '
    { for (i = 1; i <= NF; i++) { split($i, part, "m"); processor += part[1] * 60 + part[2] } }
    END { printf "step\t%d\t%.0f\t%s\n", elapsed, processor, name }' "$used" >>"$rows"
  rm "$used"
}

# skip NAME REASON
skip() { printf 'step\t0\t0\t%s: SKIPPED, because %s\n' "$1" "$2" >>"$rows"; }

# subtotal NAME: adds a row for everything so far.
subtotal() { printf 'total\t%d\t\t%s\n' "$SECONDS" "$1" >>"$rows"; }

# start_background TARGET...: Tests of clusters mostly wait, so targets that only compile and analyse run
# beside them at the lowest priority, in a process group that ends with the script.
start_background() {
  set -m
  (
    set +m
    for target in "$@"; do
      timed "$target, in the background" nice -n 19 make "$target"
    done
  ) </dev/null >"$background_log" 2>&1 &
  background=$!
  set +m
}

finish_background() {
  [ -n "$background" ] || return 0
  local status=0
  wait "$background" || status=$?
  background=
  cat "$background_log"
  return "$status"
}

finish() {
  local status=$?
  printf '\n%9s %11s  %s\n' elapsed processor step
  awk -F '\t' '
    $1 == "step" { sum += $3; printf "%7d s %9d s  %s\n", $2, $3, $4 }
    $1 == "total" { printf "%7d s %9d s  = %s\n", $2, sum, $4 }' "$rows"
  [ -z "$background" ] || kill -- "-$background" 2>/dev/null || true
  if [ "$status" -eq 0 ]; then
    printf '\n=== all passed (%ds)\n' "$SECONDS"
  else
    printf '\n=== FAILED (%ds)\n' "$SECONDS"
  fi
}
