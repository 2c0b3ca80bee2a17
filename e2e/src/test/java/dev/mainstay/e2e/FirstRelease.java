package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;

/**
 * The first release, built from this repository's history. Every later version must work with the
 * clusters that it created.
 */
final class FirstRelease {
  /** The flannel image in its bundles. */
  static final String FLANNEL_IMAGE = "ghcr.io/flannel-io/flannel:v0.28.4";

  /** The only patch release of 1.36 that it can install. */
  static final String KUBERNETES = "1.36.3";

  private static final Release RELEASE = new Release("b0fa952");

  /** Available after {@link #build}. */
  static final Program PROGRAM = RELEASE.program();

  private FirstRelease() {}

  static void build() {
    RELEASE.build();
  }
}
