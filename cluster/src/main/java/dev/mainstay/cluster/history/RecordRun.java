package dev.mainstay.cluster.history;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import tools.jackson.databind.json.JsonMapper;

/**
 * Mutable: writes the records of one run to all masters in the background. A failure to do so is
 * ignored.
 */
public final class RecordRun {
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final Duration FIRST_COPY = Duration.ofSeconds(2);
  private static final Duration OTHER_COPIES = Duration.ofMillis(200);

  private final RemoteScripts remote;
  private final ClusterSpec spec;
  private final List<NodeSpec> masters;
  private final List<Thread> writers = new ArrayList<>();

  /**
   * Masters that are known to be {@code unreachable} are left out, because servers ban clients that
   * repeat a rejected login.
   */
  public RecordRun(Hosts hosts, ClusterSpec spec, List<Failure> unreachable) {
    this(new RemoteScripts(hosts), spec, unreachable);
  }

  public RecordRun(RemoteScripts remote, ClusterSpec spec, List<Failure> unreachable) {
    this.masters =
        spec.masters().stream()
            .filter(master ->
                unreachable.stream().noneMatch(failure -> failure.host().equals(master.label())))
            .toList();
    this.remote = remote;
    this.spec = spec;
  }

  /** Returns immediately. */
  public void start(RunRecord record) {
    write(record, _ -> {});
  }

  /** Waits briefly, because the caller is about to close the connections. */
  public void end(RunRecord record) {
    CountDownLatch first = new CountDownLatch(1);
    CountDownLatch all = new CountDownLatch(masters.size());
    write(
        record,
        isWritten -> {
          all.countDown();
          if (isWritten || all.getCount() == 0) {
            first.countDown();
          }
        });
    try {
      var _ =
          first.await(FIRST_COPY.toMillis(), TimeUnit.MILLISECONDS)
              && all.await(OTHER_COPIES.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } finally {
      writers.forEach(Thread::interrupt);
    }
  }

  private void write(RunRecord record, Consumer<Boolean> finished) {
    for (NodeSpec master : masters) {
      writers.add(
          Thread.ofVirtual()
              .name("record-" + master.name())
              .start(() -> finished.accept(writeOn(master, record))));
    }
  }

  private boolean writeOn(NodeSpec master, RunRecord record) {
    try {
      return remote
          .tryRun(
              master,
              "history/record",
              List.of(spec.name().value(), JsonMapper.shared().writeValueAsString(record)),
              DEADLINE)
          .isSuccess();
    } catch (RuntimeException | InterruptedException unwritten) {
      return false;
    }
  }
}
