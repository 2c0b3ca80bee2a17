# Sourced by ./mainstay and by the launcher of packages: how the JVM is started.

# Sets JVM for the command $1. A run is short, and compiling is most of its work: commands that only look do without the
# optimising compiler. For the others it starts ten times later than usual, but for encryption, where hundreds of megabytes
# may wait for it.
jvm() {
  # the heap grows past its initial size only for clusters of thousands of nodes
  # ArchiveRelocationMode=0: the class archive is not relocated to a random address
  JVM=("$JAVA_HOME/bin/java" -XX:+UseSerialGC -Xms256m -Xmx2g -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0)
  # Otherwise picocli searches all jars for Groovy.
  JVM+=(-Dpicocli.disable.closures=true)
  case ${1:-} in
    --version | --help | -h | help | init | status | plan | check | certs | runs | kubeconfig | completion | schema)
      # With many hosts, their threads would starve a single compiler thread.
      JVM+=(-XX:TieredStopAtLevel=1 -XX:CICompilerCount=4)
      ;;
    *)
      JVM+=(-XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000
        -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000
        -XX:CompileCommand=quiet "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.*::*,0.01")
      ;;
  esac
}

# Sets CLASS_PATH to the program in the folder $1: no wildcards and one order everywhere, or the JDK ignores its class archive.
class_path() {
  local LC_ALL=C IFS=: jars
  # A search opens each jar in turn, and those of Bouncy Castle have huge manifests.
  jars=("$1"/mainstay-cli-*.jar "$1"/lib/[!b]*.jar "$1"/lib/b*.jar)
  CLASS_PATH="${jars[*]}"
  SERVER_LIBRARIES=$1/lib/server
}

# Adds the class archive in the directory $1 to JVM. The JDK ignores an archive that does not match the jars.
use_class_cache() {
  [ ! -f "$1/start.jsa" ] || JVM+=(-XX:SharedArchiveFile="$1/start.jsa" "-Xlog:aot*=off,cds*=off")
}

# Adds what only the server needs to JVM and CLASS_PATH, if one of the arguments is "serve". SQLite's driver loads a native library.
add_server() {
  [[ " $* " = *" serve "* ]] || return 0
  JVM+=(--enable-native-access=ALL-UNNAMED)
  # With only one carrier thread per core, a page would wait behind the checks of all clusters.
  JVM+=(-Djdk.virtualThreadScheduler.parallelism=32)
  # A long-running JVM fills its whole heap before it collects old objects. The checks of 1,000 clusters keep 35 MB alive.
  JVM+=(-Xmn96m -Xmx512m -XX:+ExitOnOutOfMemoryError)
  CLASS_PATH+=":$SERVER_LIBRARIES/*"
}

# Becomes the program, called as $0, with the arguments given.
run_program() {
  # output that goes to a file or a pipe takes nobody away who can be asked
  if [ -t 0 ] && [ -t 2 ]; then JVM+=(-Dmainstay.person=yes); fi
  # commands in messages are to work when they are copied
  [ "$(type -P mainstay || true)" -ef "$0" ] || JVM+=("-Dmainstay.program=$0")
  add_server "$@"
  exec "${JVM[@]}" -cp "$CLASS_PATH" dev.mainstay.cli.Main "$@"
}
