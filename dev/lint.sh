# Sourced by ./check: the linters and type checks.

# The Maven goal that lint_java needs in every module.
WRITE_CLASS_PATH="dependency:build-classpath -Dmdep.outputFile=target/class-path"

# Prints the Java files that have changed since the file $1, and those that name one of them. It prints all files if $1 is missing, or
# if the settings of the analysis have changed.
java_files_to_lint() {
  if [ -e "$1" ] && [ -z "$(find pom.xml ./{*,features/*}/pom.xml dev/lint.sh dev/analyzers/{pom.xml,javac-options} -newer "$1")" ] &&
    [ -z "$(find ./{*,features/*}/src -name package-info.java -newer "$1")" ]; then
    find ./{*,features/*}/src/{main,test}/java -name '*.java' -newer "$1" -exec basename -s .java {} + | grep -rlwF -f /dev/stdin ./{*,features/*}/src/{main,test}/java
    # They turn NullAway on.
    find ./{*,features/*}/src/{main,test}/java -name package-info.java
  else
    find ./{*,features/*}/src/{main,test}/java -name '*.java'
  fi
}

# One compiler analyzes all modules. Maven would load Error Prone again for each of its compilations.
# shellcheck disable=SC2046,SC2086 # words
lint_java() {
  local work=dev/analyzers/target class_path
  "$MVN" -q -f dev/analyzers $WRITE_CLASS_PATH || return 1
  touch $work/started
  # A package can have only one package-info.java.
  java_files_to_lint $work/passed | awk -F /java/ '!/package-info/ || !seen[$2]++' > $work/sources
  class_path=$(printf '%s:' ./{*,features/*}/target/*classes; awk 1 ./{*,features/*}/target/class-path | tr : '\n' | awk '/[.]jar$/ && !seen[$0]++' | paste -sd :)
  "$JAVA_HOME/bin/javac" $(sed -n 's/^\(--add-[a-z]*\) /-J\1=/p; s/^-XX/-J&/p' .mvn/jvm.config) -J-XX:+UseSerialGC -J-Xms1500m -J-Xmx2g \
    -J-XX:+UseTransparentHugePages -processorpath "$(< $work/class-path)" -cp "$class_path" -d $work @dev/analyzers/javac-options @$work/sources &&
    mv $work/started $work/passed
}

lint_scripts() {
  find . \( -name target -o -name golden -o -name .git -o -name dist \) -prune -o \
    \( -name '*.sh' -o -path ./check -o -path ./.ci/run -o -path ./mainstay -o -path ./package -o -path './packaging/*mainstay' \) -type f -print0 |
    xargs -0 shellcheck -S warning
}

lint_javascript() {
  local modules=$TOOLS/javascript-checks/node_modules script=server/src/main/resources/dev/mainstay/server/pages/mainstay.js
  NODE_PATH=$modules "$modules/.bin/eslint" -c dev/eslint.config.cjs $script &&
    "$modules/.bin/tsc" --noEmit --strict --allowJs --skipLibCheck --target es2022 $script
}

lint_go() {
  local module
  for module in e2e/load examples/shop/app; do
    CGO_ENABLED=0 go vet -C $module -buildvcs=false '-gcflags=all=-N -l -dwarf=false' . && ! "$(go env GOROOT)/bin/gofmt" -d $module | grep . || return
  done
}

lint_other_languages() {
  local status=0
  is_left_out shellcheck || lint_scripts || status=1
  is_left_out npm || lint_javascript || status=1
  is_left_out go || lint_go || status=1
  is_left_out site || build_site || status=1
  is_left_out actionlint || actionlint .github/workflows/*.yaml || status=1
  return $status
}
