# Sourced by ./mainstay and ./package: creates the JDK's class data sharing archive (docs/decisions/0005-aot-cache.md).

# Prints the classes to archive for the built checkout $1. The server's classes need libraries that other commands do not load.
class_list() {
  find "$1"/{*,features/*}/target/classes -name '*.class' ! -name package-info.class ! -path "$1/server/*" | sed 's|.*/target/classes/||; s/[.]class$//' |
    LC_ALL=C sort -ru - "$1/packaging/start-classes.txt"
}

# Writes the archive $2 of the classes in the list $1, with JVM and CLASS_PATH.
dump_classes() {
  env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS -u _JAVA_OPTIONS "${JVM[@]}" -Xshare:dump -XX:SharedClassListFile="$1" \
    -XX:SharedArchiveFile="$2" -Xlog:disable -Xlog:all=error:stderr -cp "$CLASS_PATH"
}

jdk_name() { printf '%s\n' "$JAVA_HOME"; cat "$JAVA_HOME/release" 2> /dev/null || true; }

is_cache_current() {
  local stamp=$1/cli/target/.cached
  [ -f "$stamp" ] && [ "$(jdk_name)" = "$(< "$stamp")" ] &&
    [ -z "$(find "$1"/cli/target/{lib,*.jar} "$1/dev/java.sh" "$1/packaging/start-classes.txt" -newer "$stamp" -print -quit)" ]
}

# After a failure, commands start more slowly until the next build.
cache_if_stale() {
  local target=$1/cli/target
  if is_cache_current "$1" || [ ! -w "$target" ]; then return 0; fi
  echo "mainstay: creating the start-up cache (a few seconds, once per build and JDK)" >&2
  (
    lock_build
    # Another command may have had the lock first.
    ! is_cache_current "$1" || exit 0
    rm -f "$target/start.jsa"
    jvm
    class_path "$target"
    class_list "$1" > "$target/start.classes"
    if dump_classes "$target/start.classes" "$target/start.new" > "$1/.build.log" 2>&1 < /dev/null; then
      mv "$target/start.new" "$target/start.jsa"
      rm "$1/.build.log"
    fi
    jdk_name > "$target/.cached"
  ) 9> "$1/.build.lock"
}
