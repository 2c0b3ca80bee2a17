package dev.mainstay.operations.run;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Consumer;

/** Mutable: shows parallel steps in one line, which has the running step that reported last. */
final class RunningSteps {
  private final SequencedMap<String, String> progress = new LinkedHashMap<>();
  private final Consumer<String> line;

  RunningSteps(Consumer<String> line) {
    this.line = line;
  }

  synchronized void show(String id, String text) {
    progress.putLast(id, text);
    line.accept(text);
  }

  synchronized void end(String id) {
    boolean wasShown = !progress.isEmpty() && progress.lastEntry().getKey().equals(id);
    progress.remove(id);
    if (wasShown && !progress.isEmpty()) {
      line.accept(progress.lastEntry().getValue());
    }
  }
}
