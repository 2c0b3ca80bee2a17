package dev.mainstay.bundle.addons;

import dev.mainstay.bundle.ArtifactLock;
import dev.mainstay.bundle.BundleProgress;
import dev.mainstay.model.Message;

/** Receives the progress of getting the files of add-ons. */
public interface AddonListener {
  /** Reports nothing, and does not save the lock file. */
  AddonListener NONE = new AddonListener() {};

  /** {@code what} is not cached, and is downloaded or built now. */
  default BundleProgress starting(String what) {
    return BundleProgress.NONE;
  }

  default void note(Message message) {}

  /** The lock may have new entries. */
  default void locked(ArtifactLock lock) {}
}
