# Sourced by ./check: reads the JUnit reports and the list of long tests.
LONG_TESTS=e2e/long-tests.tsv

# Prints "CLASS SECONDS TESTS FAILED SKIPPED" for each report in the directories given.
read_reports() {
  find "$@" -path '*/target/*-reports/TEST-*.xml' -exec grep -h -m 1 '<testsuite ' {} + | awk '
    function field(name) { return match($0, " " name "=\"[^\"]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : 0 }
    { class = field("name"); sub(/.*[.]/, "", class); print class, field("time"), field("tests"), field("failures") + field("errors"), field("skipped") }'
}

# Prints the times and the totals of the directories after $1. It fails if a test failed or was skipped, if none ran, or if $1,
# the failure of a build, is not empty.
summarize_reports() {
  read_reports "${@:2}" | sort -k 2 -rn | awk -v build="$1" '
    NR == 1 { print "test classes, slowest first:" }
    { printf "%7.1f s  %s\n", $2, $1; passed += $3 - $4 - $5; failed += $4; skipped += $5 }
    $5 > 0 { names = names " " $1 }
    END {
      if (skipped) print "skipped tests count as failed:" names
      failed += skipped
      if (build != "" && !failed) failed = 1
      printf "%d passed, %d failed\n", passed, failed
      exit failed || !passed
    }'
}

# Names what ./check --fast did not run.
list_left_out() {
  echo "Not run: the tests on playground hosts (*E2E). Run ./check as root for them."
  [ "$(id -u)" != 0 ] || return 0
  echo "Not run, because they need root: tests tagged \"root\" in"
  grep -rlE --include='*Test.java' --include='*IT.java' '@Tag\("root"\)|extends ScriptSandbox' ./*/src/test | sed 's|.*/|  |; s|[.]java$||' | sort
}

list_long_tests() {
  awk -F '\t' '!/^#/ { printf "%-20s %7s  %s\n", $1, $2 == "-" ? "-" : $2 " min", $3 }' "$LONG_TESTS"
}

# Prints the classes of the long tests that are named, separated by commas.
long_test_classes() {
  local name classes=''
  for name; do
    if ! grep -v '^#' "$LONG_TESTS" | cut -f 1 | grep -qxF -- "${name%E2E}"; then
      echo "There is no long test \"$name\". Run ./check --long --list to see them." >&2
      return 1
    fi
    classes+=${classes:+,}${name%E2E}E2E
  done
  echo "$classes"
}

# Writes the time of each long test that has just passed into the list.
record_long_times() {
  local updated
  updated=$(read_reports . | awk -F '\t' -v OFS='\t' '
    input == "reports" { split($0, report, " "); if (report[3] > 0 && report[4] + report[5] == 0) minutes[report[1]] = int(report[2] / 60) + 1; next }
    ($1 "E2E") in minutes { $2 = minutes[$1 "E2E"] }
    { print }' input=reports - input=list "$LONG_TESTS") && printf '%s\n' "$updated" > "$LONG_TESTS"
}
