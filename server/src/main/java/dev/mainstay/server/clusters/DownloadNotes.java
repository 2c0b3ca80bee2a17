package dev.mainstay.server.clusters;

import dev.mainstay.bundle.BundleProgress;
import dev.mainstay.model.Message;
import dev.mainstay.operations.BundleSupply;
import java.util.function.Consumer;

/** Tells the user of a run that it is waiting for a download. */
record DownloadNotes(Consumer<String> notes) implements BundleSupply.Listener {
  @Override
  public BundleProgress starting() {
    return startingAddon("the bundle");
  }

  @Override
  public BundleProgress startingAddon(String what) {
    notes.accept("Downloading " + what + ". This can take several minutes.");
    return BundleProgress.NONE;
  }

  @Override
  public void note(Message message) {
    notes.accept(message.toString());
  }
}
