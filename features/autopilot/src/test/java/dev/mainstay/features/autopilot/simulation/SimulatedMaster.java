package dev.mainstay.features.autopilot.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.controller.Controller;
import dev.mainstay.controller.fencing.FenceNode;
import dev.mainstay.controller.host.Host;
import dev.mainstay.controller.host.Jobs;
import dev.mainstay.controller.host.Memory;
import dev.mainstay.controller.host.Peer;
import dev.mainstay.controller.host.Settings;
import dev.mainstay.controller.report.Fencing;
import dev.mainstay.controller.report.Report;
import dev.mainstay.controller.report.Work;
import dev.mainstay.model.NodeSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Mutable: the kernel, the local proxy and systemd of one master, around the real controller. */
final class SimulatedMaster implements Host {
  /** Unwinds the stack of a process that has ended. */
  static final class Killed extends Error {
    Killed() {
      super(null, null, false, false);
    }
  }

  final Machine machine;
  private final World world;
  private final Map<String, Long> heard = new HashMap<>();
  private Set<String> recorded = Set.of();
  private List<Peer> probes = List.of();
  private Optional<Instance> process = Optional.empty();

  SimulatedMaster(World world, Machine machine) {
    this.world = world;
    this.machine = machine;
  }

  private Settings settings() {
    return new Settings(
        "demo",
        machine.name,
        "",
        "demo.internal",
        800,
        world.evictAfter,
        world.setup.maxFenced(),
        300);
  }

  void boot() {
    flushFirewall();
    probes = List.of();
    restartController();
  }

  void flushFirewall() {
    heard.clear();
    recorded = Set.of();
  }

  void kill() {
    process = Optional.empty();
  }

  void restartController() {
    kill();
    world.time.after(
        5000,
        () -> {
          if (process.isEmpty() && machine.isOn && !machine.hasDeadDisk) {
            process = Optional.of(new Instance());
            process.get().wake(0);
          }
        });
  }

  Optional<Report> report() {
    return process.map(running -> running.controller.report());
  }

  /** Runs the controller's one-time fencing for autopilot. */
  Fencing fenceOnce(String node, String renewal) {
    Instance owner = process.orElseThrow();
    return new FenceNode(world.api.through(machine, owner::resume), this, settings())
        .beforeReplacement(node, renewal, uptime() + 180_000, world.machine(node).hasVolumes);
  }

  private Optional<Machine> at(String address) {
    if (machine.isOnNetwork() && world.isAtWiredAddress(machine)) {
      for (Machine other : world.machines.values()) {
        if (other.address.equals(address)
            && (other.isOnNetwork() || other.hasLostAddress)
            && !other.brokenLinks.contains(machine.name)) {
          return Optional.of(other);
        }
      }
    }
    return Optional.empty();
  }

  boolean hears(String address) {
    return at(address).isPresent();
  }

  void notePackets() {
    for (String address : recorded) {
      if (hears(address)) {
        heard.put(address, world.time.now());
      }
    }
  }

  void updateProbes() {
    List<Peer> now = new ArrayList<>();
    for (NodeSpec node : world.wired.nodes()) {
      if (!node.name().value().equals(machine.name)) {
        String address = node.address().value();
        now.add(
            new Peer(
                node.name().value(),
                address,
                at(address).filter(other -> other.runsPrograms() && other.hasJoined).isPresent()));
      }
    }
    if (!now.equals(probes)) {
      probes = now;
      process.ifPresent(running -> {
        running.probesChanged = true;
        running.wake(0);
      });
    }
  }

  /** Mutable: one run of the controller. */
  private final class Instance implements Jobs {
    private final Controller controller =
        new Controller(
            world.api.through(machine, this::resume), SimulatedMaster.this, this, settings());
    private final Set<Object> running = new HashSet<>();
    private long wakeUp = Long.MAX_VALUE;
    private boolean probesChanged;

    private boolean isAlive() {
      return process.orElse(null) == this;
    }

    void resume() {
      while (machine.isPaused && isAlive()) {
        world.time.pass(1000);
      }
      if (!isAlive()) {
        throw new Killed();
      }
    }

    private void run(long delay, Runnable action) {
      world.time.after(
          delay,
          () -> {
            if (isAlive() && machine.isPaused) {
              run(1000, action);
            } else if (isAlive()) {
              try {
                action.run();
              } catch (Killed killed) {
                world.count("controllers killed in a request");
              }
            }
          });
    }

    void wake(long delay) {
      long at = uptime() + delay;
      if (at < wakeUp) {
        wakeUp = at;
        run(
            delay,
            () -> {
              if (wakeUp == at) {
                wakeUp = Long.MAX_VALUE;
                boolean changed = probesChanged;
                probesChanged = false;
                wake(Math.max(1, controller.tick(changed) - uptime()));
              }
            });
      }
    }

    @Override
    public void start(Object key, Runnable job) {
      if (running.add(key)) {
        run(
            0,
            () -> {
              job.run();
              // The watch lasts for minutes.
              if (key != Work.ENDPOINTS) {
                running.remove(key);
                wake(0);
              }
            });
      }
    }

    @Override
    public boolean isRunning(Object key) {
      return running.contains(key);
    }

    @Override
    public <T> void each(Collection<T> items, Consumer<T> action) {
      items.forEach(action);
    }
  }

  @Override
  public long uptime() {
    return world.time.now();
  }

  @Override
  public Instant now() {
    return world.time.instant();
  }

  @Override
  public void log(String line) {
    world.note(machine.name + " logs: " + line);
    // The controller survives a bug in one of its jobs, which must not hide that bug from this
    // test.
    if (line.startsWith("The controller failed")) {
      assertThat(line).matches(".*: (no response|conflict|not found|no record)");
    }
  }

  @Override
  public boolean hasJoined() {
    return true;
  }

  @Override
  public List<Peer> peers() {
    return probes;
  }

  @Override
  public List<String> masters() {
    return world.wired.masters().stream().map(master -> master.name().value()).toList();
  }

  @Override
  public void recordPackets(Set<String> addresses) {
    recorded = addresses;
  }

  @Override
  public Map<String, Long> packetAges() {
    if (recorded.isEmpty()) {
      throw new IllegalStateException("no record");
    }
    notePackets();
    Map<String, Long> ages = new HashMap<>();
    heard.forEach((address, time) -> ages.put(address, uptime() - time));
    return ages;
  }

  @Override
  public long roundTrip(String address) {
    return 1;
  }

  @Override
  public Optional<String> missingOwnAddress() {
    return world.isAtWiredAddress(machine) && !machine.isBehindNat
        ? Optional.empty()
        : Optional.of("old");
  }

  @Override
  public void forgetApiServer(String address) {
    throw new AssertionError("the Service has no endpoint");
  }

  @Override
  public int runFenceScript(Peer node) {
    Instance owner = process.orElseThrow();
    int status = world.fence(world.machine(node.name()), this);
    owner.resume();
    return status;
  }

  @Override
  public EtcdHealth etcdHealth() {
    return world.servesApi(machine) ? EtcdHealth.HEALTHY : EtcdHealth.NO_LEADER;
  }

  @Override
  public Optional<String> restartKubeletForStoppedComponent() {
    return Optional.empty();
  }

  @Override
  public Memory load() {
    return machine.disk;
  }

  @Override
  public void save(Memory memory) {
    machine.disk = memory;
  }
}
