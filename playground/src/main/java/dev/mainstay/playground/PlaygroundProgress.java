package dev.mainstay.playground;

import java.time.Duration;

/** Receives the progress of an operation. Calls come from one thread at a time. */
public interface PlaygroundProgress {
  /** Says nothing. */
  PlaygroundProgress SILENT =
      new PlaygroundProgress() {
        @Override
        public void note(CharSequence line) {}

        @Override
        public void done(String part, Duration elapsed) {}
      };

  /** Something is about to take long, or is worth knowing. */
  void note(CharSequence line);

  /** A part is finished: {@code "m1 at 10.77.0.11 is ready"}. */
  void done(String part, Duration elapsed);
}
