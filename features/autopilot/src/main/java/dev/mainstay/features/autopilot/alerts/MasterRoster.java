package dev.mainstay.features.autopilot.alerts;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.json.JsonMapper;

/** Keeps the roster in files on the masters, so that it works while the API is down. */
public record MasterRoster(Hosts hosts, List<NodeSpec> masters) implements Roster {
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  @Override
  public Roll announce(String id, String rank) throws InterruptedException {
    return call(List.of(id, rank));
  }

  private Roll call(List<String> arguments) throws InterruptedException {
    RemoteScripts remote = new RemoteScripts(hosts);
    return parse(
        Logins.onEach(
            masters,
            new HashMap<>(),
            master ->
                remote.read(
                    master,
                    "listing autopilot's instances",
                    "autopilot/alerts/roll",
                    arguments,
                    DEADLINE)),
        masters.size());
  }

  static Roll parse(Map<NodeName, String> responses, int masters) {
    Set<String> instances = new HashSet<>();
    Map<NodeName, Ledger> ledgers = new HashMap<>();
    boolean isLocked = false;
    for (Map.Entry<NodeName, String> response : responses.entrySet()) {
      HostReport report = HostReport.parse(response.getValue());
      instances.addAll(report.all("instance"));
      // A damaged copy counts as none. At worst, a problem is reported again.
      ledgers.put(
          response.getKey(),
          LogbookStore.parse(KeyedLines.decodeOrEmpty(report.one("ledger")), Ledger.class)
              .orElse(Ledger.NONE));
      isLocked |= report.has("locked");
    }
    return new Roll(responses.size() >= Quorum.of(masters), instances, ledgers, isLocked);
  }

  @Override
  public void store(Ledger ledger, Set<NodeName> names) throws InterruptedException {
    Secret json = Secret.of(JsonMapper.shared().writeValueAsString(ledger));
    RemoteScripts remote = new RemoteScripts(hosts);
    Logins.onEach(
        masters.stream().filter(master -> names.contains(master.name())).toList(),
        new HashMap<>(),
        master ->
            remote.feed(
                master, "recording an alert", "logbook/write", json, List.of("alerts"), DEADLINE));
  }

  /** The warnings of the status if alerts do not arrive at {@code targets}. */
  public List<Problem> problems(List<Target> targets) throws InterruptedException {
    if (targets.isEmpty() || masters.isEmpty()) {
      return List.of();
    }
    Roll roll = call(List.of());
    if (!roll.hasMajority()) {
      return List.of(Queries.unchecked("autopilot.alerts", "whether alerts are sent"));
    }
    return roll.instances().isEmpty()
        ? List.of(
            Problem.warning(
                AlertError.ALERTS_NOT_SENT,
                "autopilot.alerts",
                "has no effect, because no instance of autopilot is running with these URLs",
                Message.of(
                    "Run %s as a service. If it is running, read its log.", mainstay("autopilot"))))
        : roll.newest().problems(targets);
  }
}
