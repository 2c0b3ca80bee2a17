# Sourced by ./check: the lists of end-to-end suites and of long tests.
SUITES=e2e/suites.tsv
LONG_TESTS=e2e/long-tests.tsv

# Prints the name, the time and the description of each entry in the list $1.
print_list() { awk -F '\t' '!/^#/ { printf "%-20s %7s  %s\n", $1, $2 == "-" ? "-" : $2 " min", $3 }' "$1"; }

# Prints the suites that are named, with "all" expanded.
suite_names() {
  local name
  for name; do
    name=$name awk -F '\t' '!/^#/ && ($1 == ENVIRON["name"] || ENVIRON["name"] == "all") { print $1; found = 1 } END { exit !found }' $SUITES && continue
    echo "There is no suite \"$name\". Run ./check e2e --list to see them." >&2
    return 1
  done
}

# Prints the classes of the suite $1, separated by commas.
suite_classes() { awk -F '\t' -v name="$1" '$1 == name { gsub(/ /, "E2E,", $4); print $4 "E2E" }' $SUITES; }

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
