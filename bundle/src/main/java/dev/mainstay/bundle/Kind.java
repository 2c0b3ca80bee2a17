package dev.mainstay.bundle;

import dev.mainstay.model.Worded;

/** The kind of an artifact, which determines how a host installs it. */
public enum Kind implements Worded {
  /** An executable file that is copied to its destination with mode 0755. */
  BINARY,
  /** An OCI image layout as a tar archive, for {@code ctr -n k8s.io images import --local}. */
  IMAGE,
  /** A tar archive that is unpacked at its destination. */
  ARCHIVE,
  /** A Debian package; only bundles of format 1 have them. */
  PACKAGE,
  /** A file of an add-on that only the control machine uses, such as a chart. */
  FILE
}
