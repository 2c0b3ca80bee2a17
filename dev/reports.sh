# Sourced by ./check: reads the JUnit reports.

# Prints "CLASS SECONDS TESTS FAILED SKIPPED" for each report in the directories given.
read_reports() {
  find "$@" -path '*/target/*-reports/TEST-*.xml' -exec grep -h -m 1 '<testsuite ' {} + | awk '
    function field(name) { return match($0, " " name "=\"[^\"]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : 0 }
    { class = field("name"); sub(/.*[.]/, "", class); print class, field("time"), field("tests"), field("failures") + field("errors"), field("skipped") }'
}

count_failed_tests() { read_reports . 2> /dev/null | awk '{ failed += $4 } END { print failed + 0 }'; }

# Prints the times and the totals of the directories after $1. It fails if a test failed or was skipped, if none ran, or if $1,
# the failure of a build, is not empty.
summarize_reports() {
  read_reports "${@:2}" | sort -k 2 -rn | awk -v build="$1" '
    NR == 1 { print "the slowest test classes:" }
    NR <= 10 { printf "%7.1f s  %s\n", $2, $1 }
    { passed += $3 - $4 - $5; failed += $4; skipped += $5 }
    $5 > 0 { names = names " " $1 }
    END {
      if (skipped) print "skipped tests count as failed:" names
      failed += skipped
      if (build != "" && !failed) failed = 1
      printf "%d passed, %d failed\n", passed, failed
      exit failed || !passed
    }'
}
