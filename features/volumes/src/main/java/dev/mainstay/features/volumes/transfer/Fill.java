package dev.mainstay.features.volumes.transfer;

import dev.mainstay.engine.Apply.Progress;

/** Puts the data into the new directories of a transfer. */
public interface Fill extends AutoCloseable {
  /** Does as much as possible while the pods run. */
  void prepare(Progress progress) throws InterruptedException;

  /** Whether no container can still change what {@link #finish} reads. */
  default boolean isSourceUnused() throws InterruptedException {
    return true;
  }

  /** Does the rest after the pods have stopped. The data is on the disk when it returns. */
  default void finish() throws InterruptedException {}

  @Override
  default void close() {}
}
