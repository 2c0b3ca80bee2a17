package dev.mainstay.e2e;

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
