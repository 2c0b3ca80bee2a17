package dev.mainstay.features.autopilot.instance;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.pipeline.ControlMachine;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.features.servers.ProviderTypes;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.ProviderAccess;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.ssh.KnownHosts;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/**
 * What differs between the instances on the masters and this Mainstay.
 *
 * @param updates one for each master whose instance must be started again
 */
record Installation(InstanceKeys keys, List<Update> updates) {
  /** {@code obsolete} are entries of the master's bundle cache. */
  record Update(NodeSpec master, List<Part> parts, List<String> obsolete) {
    boolean hasConfig() {
      return parts.stream().anyMatch(part -> part.name().equals(Instance.CONFIG));
    }
  }

  /**
   * Autopilot itself only equips masters that have no instance. It may be older than the others.
   */
  static Installation observe(Observation observation, InstanceKeys keys)
      throws InterruptedException {
    PlanInput input = observation.input();
    boolean isLogged = input.scope().logged().isPresent();
    List<InstanceReport> masters =
        keys.ofMasters().filter(report -> !isLogged || report.logins().isEmpty()).toList();
    if (masters.isEmpty()) {
      return new Installation(keys, List.of());
    }
    try {
      List<Part> parts = parts(observation, keys);
      refuseDowngrade(parts.getFirst(), masters);
      List<Update> updates = new ArrayList<>();
      for (InstanceReport master : masters) {
        List<Part> differing = new ArrayList<>();
        for (Part part : parts) {
          if (!part.isOn(master)) {
            differing.add(part);
          }
        }
        Set<String> obsolete = master.cached();
        parts.forEach(part -> obsolete.remove(part.name()));
        if (!differing.isEmpty() || !master.isRunning() || master.key().isEmpty()) {
          updates.add(new Update(master.host(), differing, List.copyOf(obsolete)));
        }
      }
      if (!isLogged && updates.stream().anyMatch(Update::hasConfig)) {
        requireWorkingToken(input.spec());
      }
      return new Installation(keys, updates);
    } catch (Failure unavailable) {
      return skipped(observation, keys, unavailable.what(), unavailable.remedy());
    } catch (IOException unreadable) {
      return skipped(
          observation,
          keys,
          FileErrors.reason(unreadable),
          "Check the permissions of Mainstay's files.");
    }
  }

  /** An older Mainstay lacks fixes, and may not understand what the instances have stored. */
  private static void refuseDowngrade(Part program, List<InstanceReport> masters) {
    Optional<Version> own = InstanceReport.versionOf(program.files().keySet().stream());
    for (InstanceReport master : masters) {
      Optional<Version> newer =
          master
              .version()
              .filter(found -> own.filter(version -> version.compareTo(found) < 0).isPresent());
      if (newer.isPresent()) {
        throw new Failure.Refused(
            InstanceError.AUTOPILOT_NOT_UPDATED,
            "%s has Mainstay %s, which is newer than this one"
                .formatted(master.host().name(), newer.get()),
            Message.of("Upgrade Mainstay on this machine, then run %s again.", mainstay("apply")));
      }
    }
  }

  /**
   * An old checkout must not replace the masters' token with a revoked one, or with that of another
   * project.
   */
  private static void requireWorkingToken(ClusterSpec spec) throws InterruptedException {
    if (spec.get(ProviderAccess.KEY).isPresent()
        && ProviderTypes.of(spec).servers(spec.name().value()).isEmpty()
        && !NodeGroups.listedNodes(spec).equals(spec.nodes())) {
      throw ProviderFailures.refused("it lists none of the cluster's servers");
    }
  }

  /** A missing secret must neither erase the masters' copy, nor hold up a repair. */
  private static Installation skipped(
      Observation observation, InstanceKeys keys, String why, CharSequence advice) {
    observation.warn(
        Problem.warning(
            InstanceError.AUTOPILOT_NOT_UPDATED,
            "autopilot.runOn",
            "the instances on the masters are neither installed nor updated: " + why,
            advice));
    return new Installation(keys, List.of());
  }

  private static List<Part> parts(Observation observation, InstanceKeys keys) throws IOException {
    PlanInput input = observation.input();
    ControlMachine machine =
        input
            .find(ControlMachine.class)
            .filter(found -> found.program().stream().allMatch(Files::isRegularFile))
            .orElseThrow(() ->
                new Failure.Refused(
                    InstanceError.AUTOPILOT_NOT_UPDATED,
                    "only the command line can install them",
                    Message.of("Run %s in a terminal.", mainstay("apply"))));
    Map<String, Part.Content> jars = new TreeMap<>();
    machine.program().forEach(jar -> jars.put(jar.getFileName().toString(), new Part.OnDisk(jar)));
    Optional<Instance> own = Instance.of(machine.clusterFile());
    List<Part> parts = new ArrayList<>();
    parts.add(new Part("lib", jars));
    parts.add(
        own.isPresent()
            ? Part.of(Instance.CONFIG, own.get().directory().resolve(Instance.CONFIG))
            : config(machine, keys));
    Path cache = input.bundle().directory().resolveSibling("");
    for (Path entry : observation.tools().entries(input.bundle(), input.spec())) {
      parts.add(Part.of(Part.CACHE + Part.relative(cache, entry), entry));
    }
    return parts;
  }

  private static Part config(ControlMachine machine, InstanceKeys keys) {
    Map<String, Part.Content> files = CopiedFiles.of(machine);
    files.put("mainstay", Part.InMemory.of(Scripts.resource("autopilot/instance/launcher")));
    files.put(
        "unit",
        Part.InMemory.of(Scripts.resource("autopilot/instance/mainstay-autopilot.service")));
    files.put(
        Instance.LOGINS,
        Part.InMemory.of(JsonMapper.shared().writeValueAsString(logins(machine, keys))));
    return new Part(Instance.CONFIG, files);
  }

  /**
   * Only a host knows the account and the port that ssh_config has chosen. The stored configuration
   * has the logins of groups, so scaling does not change this file.
   */
  private static Instance.Logins logins(ControlMachine machine, InstanceKeys keys) {
    ClusterSpec spec = keys.spec();
    Map<String, Instance.Login> earlier = new HashMap<>();
    keys.ofMasters()
        .forEach(master -> earlier.putAll(Instance.Logins.parse(master.logins()).machines()));
    KnownHosts known =
        new KnownHosts(ClusterHome.beside(machine.clusterFile(), spec.name()).knownHosts());
    Map<String, Instance.Login> logins = new TreeMap<>();
    for (NodeSpec node : spec.machines()) {
      String name = node.name().value();
      Optional<InstanceReport> report = Optional.ofNullable(keys.reports().get(node.name()));
      Optional<String> hostKey = node.ssh().hostKey().or(() -> known.pinned(node.name()));
      if (report.isEmpty() && earlier.containsKey(name)) {
        logins.put(name, earlier.get(name));
      } else if (hostKey.isPresent() && !NodeGroups.isInGroup(spec, node.name())) {
        logins.put(
            name,
            new Instance.Login(
                report.map(InstanceReport::account).orElse(node.ssh().user()),
                report.flatMap(InstanceReport::port).orElse(node.ssh().port()),
                hostKey.get(),
                node.ssh().name().isPresent() ? node.address().value() : ""));
      }
    }
    return new Instance.Logins(logins);
  }
}
