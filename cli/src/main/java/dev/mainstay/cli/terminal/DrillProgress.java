package dev.mainstay.cli.terminal;

import dev.mainstay.cli.text.DrillText;
import dev.mainstay.features.drill.ProxyChange;
import dev.mainstay.features.drill.RunDrill;
import dev.mainstay.features.drill.RunDrill.View;
import dev.mainstay.model.NodeName;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Mutable: the progress of a drill. Each event gets a line, and a terminal also gets a table that
 * is redrawn in place.
 */
public final class DrillProgress implements RunDrill.Listener {
  private static final Duration SILENT = Duration.ofMillis(500);
  private static final String ROW = "  %-10s %9s %7s  %-10s %s%n";

  private final Terminal terminal;
  private final boolean live;
  private final Map<NodeName, ProxyChange> said = new HashMap<>();
  private String last = "";
  private int drawn;

  public DrillProgress(Terminal terminal, boolean live) {
    this.terminal = terminal;
    this.live = live;
  }

  @Override
  public void happened(Duration at, String what) {
    if (!what.equals(last)) {
      last = what;
      line(at, what);
    }
  }

  private synchronized void line(Duration at, String what) {
    erase();
    terminal.err().println(String.format(Locale.ROOT, "%7.1f s  %s", at.toMillis() / 1000.0, what));
  }

  /** Says {@code line} where it stays: the table goes on below. */
  public synchronized void say(String line) {
    terminal.err().println("\n" + line);
    drawn = 0;
  }

  private void erase() {
    if (drawn > 0) {
      terminal.err().print("\u001b[" + drawn + "A\u001b[J");
      drawn = 0;
    }
  }

  @Override
  public synchronized void looks(Duration at, List<View> views) {
    for (View view : views) {
      view.target()
          .filter(change -> !change.equals(said.put(view.node(), change)))
          .ifPresent(change ->
              line(
                  change.at(),
                  "the proxy on " + view.node() + " reports the target as " + word(change)));
    }
    if (!live) {
      return;
    }
    StringBuilder table = new StringBuilder();
    table.append(ROW.formatted("NODE", "REQUESTS", "FAILED", "RESPONDS", "TARGET IN ITS PROXY"));
    for (View view : views) {
      table.append(
          ROW.formatted(
              view.node(),
              view.sent(),
              view.failed(),
              view.silence().compareTo(SILENT) < 0
                  ? "yes"
                  : "no, " + DrillText.seconds(view.silence()),
              view.target().map(DrillProgress::word).orElse("-")));
    }
    erase();
    terminal.err().print(table);
    terminal.err().flush();
    drawn = views.size() + 1;
  }

  private static String word(ProxyChange change) {
    return switch (change.state()) {
      case UP -> "up again";
      case DOWN -> "down";
      case DRAINING -> "draining";
    };
  }
}
