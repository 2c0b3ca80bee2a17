package dev.mainstay.features.volumes.move;

import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.volumes.Disk;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.disks.Directories;
import dev.mainstay.features.volumes.transfer.Fill;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Mutable: copies the directories of a move from node to node, in one TLS session. */
final class RsyncCopy implements Fill {
  private static final Duration PASS = Duration.ofDays(1);

  /** After a longer pass, so much may have changed that another one shortens the pause. */
  private static final Duration SHORT_PASS = Duration.ofSeconds(30);

  private static final int MOST_PASSES = 3;

  private final RemoteScripts remote;
  private final Transfer transfer;
  private final NodeSpec source;
  private final NodeSpec target;
  private final AddonSupply tools;
  private final Directories old;
  private String certificate = "";

  RsyncCopy(VolumeContext context, Transfer transfer, AddonSupply tools) {
    this.remote = context.remote();
    this.transfer = transfer;
    this.source = context.require(transfer.source());
    this.target = context.require(transfer.target());
    this.tools = tools;
    this.old = new Directories(context, transfer.source());
  }

  @Override
  public void prepare(Progress progress) throws InterruptedException {
    progress.at("connecting the nodes");
    install(source, Disk.query(remote, source, List.of()));
    Disk received = Disk.query(remote, target, transfer.newDirectories());
    install(target, received);
    String own =
        remote.run(
            source, "starting a move", "volumes/move/open", List.of(), StepContext.HOST_DEADLINE);
    certificate =
        remote.feed(
            target,
            "starting a move",
            "volumes/move/receive",
            Secret.of(own),
            Stream.concat(Stream.of(target.address().value()), transfer.newDirectories().stream())
                .toList(),
            StepContext.HOST_DEADLINE);
    String pass = received.identities().stream().allMatch(String::isEmpty) ? "first" : "verify";
    for (int i = 0; i < MOST_PASSES; i++) {
      progress.at("copying while the pods run" + (i == 0 ? "" : ", pass " + (i + 1)));
      Duration start = Wait.Timer.SYSTEM.now();
      copy(i == 0 ? pass : "again");
      if (Wait.Timer.SYSTEM.now().minus(start).compareTo(SHORT_PASS) < 0 || remote.endsWaits()) {
        return;
      }
    }
  }

  /** The archive of rsync for {@code disk}'s host. */
  static Path archive(AddonSupply tools, Disk disk) throws InterruptedException {
    return tools.rsync(Architecture.of(disk.machine()).orElseThrow());
  }

  private void install(NodeSpec node, Disk disk) throws InterruptedException {
    try {
      byte[] archive = Files.readAllBytes(archive(tools, disk));
      String digest = HostFile.sha256(archive);
      if (!digest.equals(disk.rsync())) {
        remote.run(
            node,
            "installing rsync",
            "volumes/move/install",
            List.of(digest, String.valueOf(archive.length)),
            out -> {
              out.write(("plain " + archive.length + "\n").getBytes(StandardCharsets.US_ASCII));
              out.write(archive);
            },
            StepContext.HOST_DEADLINE);
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private void copy(String pass) throws InterruptedException {
    List<String> arguments = new ArrayList<>(List.of(target.address().value(), pass));
    transfer.items().forEach(item -> arguments.addAll(List.of(item.old().path(), item.identity())));
    remote.feed(
        source,
        "copying a volume to " + target.name(),
        "volumes/move/send",
        Secret.of(certificate),
        arguments,
        PASS);
    remote.run(target, "saving a volume", "volumes/move/flush", transfer.newDirectories(), PASS);
  }

  @Override
  public boolean isSourceUnused() throws InterruptedException {
    return old.areUnused(transfer.oldDirectories());
  }

  @Override
  public void finish() throws InterruptedException {
    copy("last");
  }

  @Override
  public void close() {
    for (NodeSpec node : certificate.isEmpty() ? List.<NodeSpec>of() : List.of(target, source)) {
      try {
        remote.tryRun(node, "volumes/move/close", List.of(), Duration.ofSeconds(20));
      } catch (Failure _) {
        // The session ends by itself.
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
