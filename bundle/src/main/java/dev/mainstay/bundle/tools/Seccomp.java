package dev.mainstay.bundle.tools;

import dev.mainstay.bundle.debian.DebianPackages;
import dev.mainstay.bundle.go.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/**
 * Provides libseccomp, which runc uses to filter system calls, from the Debian package. This
 * machine therefore needs neither its headers nor pkg-config.
 */
public final class Seccomp {
  /** The package with its headers and its static form. */
  public static final String PACKAGE = "libseccomp-dev";

  private Seccomp() {}

  /**
   * Unpacks the library.
   *
   * @param target what runc is compiled for
   * @param folder an empty directory
   * @param environment of the process
   * @return what a Go build's environment needs to find it
   */
  public static Map<String, String> unpack(
      DebianPackages.Deb library, Target target, Path folder, Map<String, String> environment)
      throws IOException, InterruptedException {
    library.unpack(folder, environment);
    Path libraries = folder.resolve(target.libraries());
    Path answers = folder.resolve("pkg-config");
    // without its folder: Go keeps these words with what it compiled, and the next build has
    // another
    Files.writeString(
        answers,
        """
        #!/bin/sh
        case " $* " in *" --libs "*) echo -lseccomp ;; esac
        """);
    Files.setPosixFilePermissions(answers, PosixFilePermissions.fromString("rwxr-xr-x"));
    return Map.of(
        "PKG_CONFIG",
        answers.toString(),
        "CPATH",
        folder.resolve("usr/include").toString(),
        "LIBRARY_PATH",
        libraries.toString(),
        // compilers for other machines do not read that one
        "CGO_LDFLAGS",
        target.isThisMachine() ? "" : "-L" + libraries);
  }
}
