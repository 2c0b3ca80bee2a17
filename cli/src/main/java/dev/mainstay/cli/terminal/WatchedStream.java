package dev.mainstay.cli.terminal;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;

/** Mutable: forwards its output and remembers whether there was any. */
public final class WatchedStream extends OutputStream {
  private final PrintStream to;
  private volatile boolean wasUsed;

  public WatchedStream(PrintStream to) {
    this.to = to;
  }

  public boolean wasUsed() {
    return wasUsed;
  }

  @Override
  public void write(int one) {
    wasUsed = true;
    to.write(one);
  }

  @Override
  public void write(byte[] bytes, int from, int length) {
    wasUsed = true;
    to.write(bytes, from, length);
  }

  @Override
  public void flush() throws IOException {
    if (to.checkError()) { // which flushes
      throw new IOException("the output was closed");
    }
  }
}
