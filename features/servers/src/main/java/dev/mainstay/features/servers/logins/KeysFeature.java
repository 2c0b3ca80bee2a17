package dev.mainstay.features.servers.logins;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.nodes.repair.NodeRepairFeature;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Disruption;
import dev.mainstay.features.servers.ServerReason;
import dev.mainstay.features.servers.logins.ServerKeys.Change;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.LoginKeys;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.SshPublicKey;
import dev.mainstay.ssh.Hosts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Keeps the SSH keys on the servers of groups current. {@link ServerKeys} has the rules. */
public final class KeysFeature implements Feature {
  private static final String PHASE = "servers/keys";

  @Override
  public Optional<Class<? extends Feature>> precedes() {
    return Optional.of(NodeRepairFeature.class);
  }

  /** A run that omits the keys sees none, so keys that differ never hold up its repairs. */
  @Override
  public ClusterSpec complete(
      Hosts hosts, ClusterSpec file, ClusterFacts facts, Scope scope, Consumer<Object> record)
      throws InterruptedException {
    ServerKeys keys =
        scope.includes(Scope.Work.SSH_KEYS) ? read(hosts, file, facts) : ServerKeys.NONE;
    record.accept(keys);
    return keys.withAdministrators(file);
  }

  private static ServerKeys read(Hosts hosts, ClusterSpec spec, ClusterFacts facts)
      throws InterruptedException {
    return new ReadKeys(hosts).on(spec, node -> facts.host(node.name()).isPresent());
  }

  private static LoginKeys keys(ClusterSpec spec) {
    return spec.get(NodeGroups.KEY).keys();
  }

  private static ServerKeys seen(PlanInput input) {
    return input.find(ServerKeys.class).orElse(ServerKeys.NONE);
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    LoginKeys wanted = keys(input.spec());
    List<Problem> warnings = new ArrayList<>(seen(input).warnings(wanted));
    LoginKeys before = input.facts().recorded().map(KeysFeature::keys).orElse(LoginKeys.NONE);
    for (SshPublicKey key : before.listedKeys()) {
      if (!wanted.listedKeys().contains(key) && wanted.administrators().contains(key)) {
        warnings.add(
            Problem.warning(
                LoginError.SSH_KEY_STILL_ACCEPTED,
                "provider.sshKeys",
                "the key %s is no longer listed, but stays on the servers as an administrator's key"
                    .formatted(key.abbreviated()),
                "To remove it, add it to `provider.revokedKeys`, and apply with another key."));
      }
    }
    return warnings;
  }

  /** Without the stored configuration, an administrator's key could look like a former entry. */
  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(Section.SPARES, KeysFeature::plan)
            .reportedAs(LoginError.SSH_KEYS_DIFFER)
            .when(Planning::knowsApi)
            .phase(PHASE, "update the SSH keys on the servers"));
  }

  private static void plan(Planning plan) {
    for (Change change : seen(plan.input()).changes(keys(plan.spec()))) {
      NodeSpec node = change.host().node();
      plan.draft()
          .add(
              PHASE,
              Steps.onNode(
                  PHASE,
                  node,
                  ServerReason.SSH_KEYS_DIFFER,
                  "change authorized_keys: " + change.describe(),
                  Disruption.NONE,
                  // A reboot would interrupt this step.
                  Set.copyOf(plan.draft().ids(node.name())),
                  new NodeScript(
                      node,
                      "changing authorized_keys",
                      "servers/logins/write-keys",
                      List.of(encode(change.host().file().content()), encode(change.content())),
                      StepContext.HOST_DEADLINE)));
    }
  }

  private static String encode(String content) {
    return Base64.getEncoder().encodeToString(content.getBytes(StandardCharsets.ISO_8859_1));
  }

  @Override
  public List<Problem> probe(Hosts hosts, ClusterState cluster) throws InterruptedException {
    if (cluster.facts().api().isEmpty()) {
      return List.of();
    }
    ServerKeys seen = read(hosts, cluster.spec(), cluster.facts());
    LoginKeys wanted =
        keys(
            seen.withEarlierAdministrators(
                EffectiveSpec.withStoredAdministrators(cluster.spec(), cluster.facts())));
    List<Problem> problems = new ArrayList<>(seen.warnings(wanted));
    String nodes =
        seen.changes(wanted).stream()
            .map(change -> change.host().node().name().value())
            .collect(Collectors.joining(", "));
    if (!nodes.isEmpty()) {
      problems.add(
          Problem.warning(
              LoginError.SSH_KEYS_DIFFER,
              "provider.sshKeys",
              "the SSH keys on %s are not current".formatted(nodes),
              Message.of(
                  "Run %s to see the keys, and %s to update them.",
                  mainstay("plan"), mainstay("apply"))));
    }
    return problems;
  }
}
