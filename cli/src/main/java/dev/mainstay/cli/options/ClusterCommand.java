package dev.mainstay.cli.options;

import picocli.CommandLine.Mixin;

/** A command that has the global options. */
public abstract class ClusterCommand extends SessionCommand {
  @Mixin protected GlobalOptions options = new GlobalOptions();
}
