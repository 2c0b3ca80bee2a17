package dev.mainstay.cli.terminal;

import dev.mainstay.bundle.BundleProgress;
import dev.mainstay.bundle.PartTime;
import dev.mainstay.model.Message;
import dev.mainstay.operations.BundleSupply;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Prints a line for each part of a bundle that is fetched or built, and their times at the end. */
public record BundleView(Session session) implements BundleSupply.Listener {

  @Override
  public void note(Message message) {
    session.terminal().tell(message);
  }

  @Override
  public BundleProgress starting() {
    return progress("Preparing the bundle");
  }

  @Override
  public BundleProgress startingAddon(String what) {
    return progress("Preparing " + what);
  }

  private BundleProgress progress(String heading) {
    Terminal terminal = session.terminal();
    terminal.tell(heading);
    return new BundleProgress() {
      @Override
      public void part(String part, long done, long total, Duration elapsed) {
        if (done == 0 && elapsed.isZero()) {
          terminal.tell("  " + part + " ...");
        }
      }

      @Override
      public void note(String text) {
        terminal.tell("  " + text);
      }

      @Override
      public void finished(List<PartTime> parts) {
        terminal.tell("The bundle is ready. Time per part:");
        for (PartTime part : parts) {
          terminal.tell(
              String.format(
                  Locale.ROOT,
                  "  %8.1f s  %8.1f MB  %s",
                  part.time().toMillis() / 1000.0,
                  part.bytes() / 1e6,
                  part.name()));
        }
      }
    };
  }
}
