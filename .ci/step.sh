# The steps of CI's stages. Sourced by .ci/run, which sets CI_STAGE and CI_STEPS, and by the scripts that it starts.
# CI_STEPS is a folder: its file `passed` lists the steps to skip, and `results` gets a line for each step.

# step NAME COMMAND...: times a command. test/suite/passes/steps.ts names the steps whose passes are remembered.
step() (
  name=$1
  shift
  printf '\n-- %s\n' "$name"
  trap '[ $? -eq 0 ] || echo "FAILED: $name" >&2' EXIT
  if [ -z "${CI_STEPS:-}" ]; then "$@"; exit; fi
  if has_passed "$name"; then note_step "$name" remembered 0 0 0; exit; fi
  log=$CI_STEPS/${name//\//-} status=0 outcome=ok TIMEFORMAT='%0R %0U %0S'
  # A pipe would wait for each process that the command leaves behind.
  { time "$@" >"$log.out" 2>&3 3>&-; } 3>&2 2>"$log.time" || status=$?
  cat "$log.out"
  if grep -q 'SKIPPED' "$log.out"; then outcome=incomplete; fi
  if [ "$status" -ne 0 ]; then outcome=FAILED; fi
  note_step "$name" "$outcome" $(tail -n 1 "$log.time")
  exit "$status"
)

# run_script PATH [ARGUMENT...]
run_script() { step "$1" node "$@"; }

has_passed() { grep -qsxF "$1" "$CI_STEPS/passed"; }

# note_step NAME OUTCOME SECONDS USER_SECONDS SYSTEM_SECONDS
note_step() { echo "$1 $2 $3 $(($4 + $5)) $CI_STAGE" >>"$CI_STEPS/results"; }
