package dev.mainstay.cli.terminal;

import java.util.Objects;
import picocli.CommandLine.IVersionProvider;

/** The version of Mainstay and its commit, as the build recorded them. */
public final class Version implements IVersionProvider {
  /** One line; without a number where the classes run from no jar, as in tests. */
  public static String text() {
    return "mainstay "
        + Objects.requireNonNullElse(
            Version.class.getPackage().getImplementationVersion(), "in development");
  }

  @Override
  public String[] getVersion() {
    return new String[] {text()};
  }
}
