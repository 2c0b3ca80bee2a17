package dev.mainstay.cluster.hosts.delivery;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.download.UpstreamSources;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.DeliverySpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Mutable and thread-safe: delivers the artifacts that hosts do not download from a mirror. Over a
 * fast link, all hosts receive them in parallel. Over a slow link, each artifact is sent to one
 * host and the others fetch it from there. Hosts that cannot reach that host receive it directly,
 * one at a time.
 */
final class DeliverArtifacts {
  private static final Duration LISTING = Duration.ofMinutes(60);

  /** Over a slow line; a transfer that stands still the host ends by itself. */
  private static final Duration SENDING = Duration.ofHours(12);

  private static final Duration FETCHING = Duration.ofMinutes(60);
  private static final Duration SHORT = Duration.ofMinutes(1);
  private static final long LOOK_MILLIS = 100;
  private static final int WORD_BYTES = 32;

  private final Bundle bundle;
  private final RemoteScripts remote;
  private final Line line;
  private final DownloadArtifacts download;
  private final Optional<DownloadFromUpstream> upstream;
  private final boolean mayRelay;

  /** What a host must say to get artifacts from another one. */
  private final String word;

  /** Who has it may be sent to over a slow line. */
  private final Semaphore turn = new Semaphore(1, true);

  /** The host that others get an artifact from, by the artifact's sha256. */
  private final Map<String, NodeSpec> shared = new ConcurrentHashMap<>();

  /** The hosts that keep artifacts for others. */
  private final Set<NodeSpec> keepers = ConcurrentHashMap.newKeySet();

  private final AtomicInteger served = new AtomicInteger();
  private boolean isResumed;

  DeliverArtifacts(DeliverySpec delivery, Bundle bundle, RemoteScripts remote, LongSupplier nanos) {
    this.bundle = bundle;
    this.remote = remote;
    this.line = delivery.mode() == DeliverySpec.Mode.RELAY ? Line.slow(nanos) : new Line(nanos);
    this.download = new DownloadArtifacts(delivery, bundle, remote);
    this.upstream =
        delivery.mode() == DeliverySpec.Mode.UPSTREAM
            ? Optional.of(
                new DownloadFromUpstream(
                    new UpstreamSources(
                        bundle,
                        delivery.upstream(),
                        bundle.environment().orElseGet(System::getenv)),
                    remote))
            : Optional.empty();
    this.mayRelay = delivery.mode() != DeliverySpec.Mode.PUSH;
    byte[] random = new byte[WORD_BYTES];
    new SecureRandom().nextBytes(random);
    this.word = HexFormat.of().formatHex(random);
  }

  void run(DeliveryAction.Deliver delivery, Progress progress) throws InterruptedException {
    NodeSpec node = delivery.node();
    if (mayRelay) {
      line.isSharedBy(delivery.hosts());
    }
    Set<String> arrived = new HashSet<>(arrived(node));
    arrived.addAll(download.run(node, lacking(delivery, arrived), progress));
    if (upstream.isPresent()) {
      arrived.addAll(upstream.get().run(node, lacking(delivery, arrived), progress));
    }
    List<Artifact> lacking = lacking(delivery, arrived);
    resumeRelay(delivery.relayed());
    Set<Offer> asked = new HashSet<>();
    boolean hasTurn = false;
    try {
      // while this host waits for its turn, another one may get more of what it lacks
      while (!lacking.isEmpty()) {
        List<Offer> offered =
            lacking.stream().flatMap(this::offer).filter(one -> !asked.contains(one)).toList();
        if (!offered.isEmpty()) {
          if (hasTurn) {
            hasTurn = false;
            turn.release();
          }
          asked.addAll(offered);
          fetch(node, offered, progress);
          arrived = arrived(node);
          lacking = lacking(delivery, arrived);
          forgetStale(lacking, delivery.relayed());
        } else if (!hasTurn && mayRelay && delivery.hosts() > 1 && awaitTurn(progress)) {
          hasTurn = true;
        } else {
          break;
        }
      }
      // what others could get elsewhere is sent only where that host cannot be reached
      boolean isFirst = hasTurn && !lacking.stream().allMatch(this::isShared);
      if (send(delivery, arrived, isFirst, progress)) {
        share(node, delivery.artifacts().stream().map(Artifact::sha256).toList());
      }
    } finally {
      if (hasTurn) {
        turn.release();
      }
    }
    if (served.incrementAndGet() == delivery.hosts()) {
      stopSharing();
    }
  }

  /** Lets hosts pass on what an interrupted run sent them; once, before anything is sent. */
  private synchronized void resumeRelay(Map<String, NodeSpec> relayed) throws InterruptedException {
    if (isResumed || !mayRelay) {
      return;
    }
    isResumed = true;
    for (NodeSpec holder : Set.copyOf(relayed.values())) {
      line.wasSlow();
      share(
          holder,
          relayed.keySet().stream().filter(sha256 -> holder.equals(relayed.get(sha256))).toList());
    }
  }

  /** False where nobody has to wait: the line is fast enough for all at once. */
  private boolean awaitTurn(Progress progress) throws InterruptedException {
    boolean isTold = false;
    while (!turn.tryAcquire(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
      if (line.isFast()) {
        return false;
      }
      if (remote.endsWaits()) {
        throw stopped();
      }
      if (line.isSlow() && !isTold) {
        progress.at("waiting for another host to receive the artifacts and relay them");
        isTold = true;
      }
    }
    return true;
  }

  /** The sha256 of what lies on the host and waits to be installed. */
  private Set<String> arrived(NodeSpec node) throws InterruptedException {
    return Set.copyOf(
        remote
            .run(node, "listing artifacts", "hosts/delivery/received", List.of(), LISTING)
            .lines()
            .toList());
  }

  private static List<Artifact> lacking(DeliveryAction.Deliver delivery, Set<String> arrived) {
    return delivery.artifacts().stream()
        .filter(artifact -> !arrived.contains(artifact.sha256()))
        .toList();
  }

  /** An artifact and the host that relays it. */
  private record Offer(Artifact artifact, NodeSpec from) {}

  private Stream<Offer> offer(Artifact artifact) {
    NodeSpec from = shared.get(artifact.sha256());
    return from == null ? Stream.empty() : Stream.of(new Offer(artifact, from));
  }

  /** What an earlier run left may be damaged or expired: it is relayed anew, by another host. */
  private void forgetStale(List<Artifact> notFetched, Map<String, NodeSpec> relayed) {
    notFetched.forEach(
        artifact -> shared.remove(artifact.sha256(), relayed.get(artifact.sha256())));
  }

  private boolean isShared(Artifact artifact) {
    return shared.containsKey(artifact.sha256());
  }

  /** Returns whether the host keeps them for others, as they came over a slow line. */
  private boolean send(
      DeliveryAction.Deliver delivery, Set<String> arrived, boolean isFirst, Progress progress)
      throws InterruptedException {
    return remote
        .run(
            delivery.node(),
            "receiving artifacts",
            "hosts/delivery/receive",
            List.of(delivery.binariesWait() ? "binaries-wait" : "-", isFirst ? "share" : "-"),
            new ArtifactStream(
                bundle, delivery.artifacts(), arrived, line, delivery.mayDeferImages(), progress),
            SENDING)
        .contains("kept for others");
  }

  /** Lets other hosts get artifacts from {@code node}; where that fails they are sent to them. */
  private void share(NodeSpec node, List<String> digests) throws InterruptedException {
    keepers.add(node);
    try {
      remote.feed(
          node,
          "sharing artifacts",
          "hosts/delivery/share",
          Secret.of(word),
          List.of(node.address().value()),
          SHORT);
      digests.forEach(sha256 -> shared.putIfAbsent(sha256, node));
    } catch (Failure.Failed | Failure.Unreachable notShared) {
      // whatever it was: who waits is served as this host was
    }
  }

  /** Gets what other hosts share; what is missing afterwards has to be sent. */
  private void fetch(NodeSpec node, List<Offer> offers, Progress progress)
      throws InterruptedException {
    Map<NodeSpec, List<Artifact>> sources =
        offers.stream().collect(groupingBy(Offer::from, mapping(Offer::artifact, toList())));
    for (Map.Entry<NodeSpec, List<Artifact>> source : sources.entrySet()) {
      NodeSpec from = source.getKey();
      progress.at("fetching the artifacts from " + from.name());
      String wanted =
          source.getValue().stream()
              .map(artifact ->
                  "%s %d %s\n".formatted(artifact.sha256(), artifact.size(), artifact.name()))
              .collect(joining("", word + "\n", ""));
      try {
        remote.feed(
            node,
            "fetching artifacts from " + from.name(),
            "hosts/delivery/fetch",
            Secret.of(wanted),
            List.of(from.address().value()),
            FETCHING);
      } catch (Failure.Failed notReached) {
        progress.warn(
            notReached.getMessage() + "; sending the artifacts from the control machine instead");
      }
    }
  }

  private void stopSharing() throws InterruptedException {
    for (NodeSpec source : keepers) {
      try {
        remote.tryRun(source, "hosts/delivery/stop-sharing", List.of(), SHORT);
      } catch (Failure lost) {
        // it ends by itself
      }
    }
  }

  static Failure stopped() {
    return new Failure.Failed(
        GeneralError.INTERRUPTED,
        "the run was stopped before the artifacts were sent to this host",
        "Run the same command again to resume.");
  }
}
