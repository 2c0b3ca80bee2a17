package dev.mainstay.cli.options;

import dev.mainstay.cli.terminal.Session;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command that has the global options. It returns its exit code. */
public abstract class ClusterCommand implements Callable<Integer> {
  @Mixin protected GlobalOptions options = new GlobalOptions();
  protected final Session session;

  protected ClusterCommand(Session session) {
    this.session = session;
  }
}
