package dev.mainstay.bundle.go;

import dev.mainstay.bundle.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The flags of {@code go build} that all components share. Go reuses a compiled package only if the
 * flags and the selected source files are the same. None of these flags disables an optimization.
 */
public final class CompilerFlags {
  /**
   * With netgo and osusergo, the standard library is the same with and without C code. The other
   * two are the tags of Kubernetes that affect its libraries.
   */
  private static final String TAGS = "netgo,osusergo,notest,grpcnotrace";

  /** The linker would discard the debug data. */
  private static final String NO_DEBUG_DATA = "-gcflags=all=-dwarf=false";

  /** The compiler collects no garbage until its heap has this many MiB. */
  private static final String LATE_COLLECTION = " -d=gcstart=768";

  private CompilerFlags() {}

  /** The flags for the module in {@code directory}, which has the additional {@code tags}. */
  public static List<String> of(
      Path go, Path directory, Map<String, String> environment, String tags)
      throws IOException, InterruptedException {
    // Go does not promise to keep the compiler's debug options.
    AtomicBoolean isSupported = new AtomicBoolean();
    new Command(List.of(go.toString(), "tool", "compile", "-d=help"), directory, environment)
        .run(line -> isSupported.compareAndSet(false, line.matches("\\s*gcstart\\s.*")));
    return List.of(
        "-trimpath",
        "-buildvcs=false",
        "-tags=" + TAGS + (tags.isEmpty() ? "" : "," + tags),
        NO_DEBUG_DATA + (isSupported.get() ? LATE_COLLECTION : ""));
  }
}
