package dev.mainstay.cluster.logins;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.autopilot.AutopilotFeature;
import dev.mainstay.cluster.logins.ServerKeys.Change;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.Autonomy;
import dev.mainstay.cluster.plan.ClusterReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Disruption;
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
import java.util.Set;
import java.util.stream.Collectors;

/** Keeps the SSH keys on the servers of groups current. {@link ServerKeys} has the rules. */
public final class KeysFeature implements Feature {
  private static final String PHASE = "servers/keys";

  private enum Why implements ClusterReason {
    SSH_KEYS_DIFFER;

    @Override
    public Autonomy autonomy() {
      return Autonomy.NEVER;
    }
  }

  /**
   * The keys as a plan for {@code wanted} must see them. Only a person changes who may log in, so
   * autopilot sees none, and keys that differ never hold up its repairs.
   */
  public static ServerKeys keysFor(Hosts hosts, ClusterSpec wanted, ClusterFacts facts)
      throws InterruptedException {
    return wanted.get(AutopilotFeature.OWN_CHANGES).isPresent()
        ? ServerKeys.NONE
        : new ReadKeys(hosts).on(wanted, node -> facts.host(node.name()).isPresent());
  }

  /** {@code file} with the administrators of the stored configuration. */
  public static ClusterSpec withStoredAdministrators(ClusterSpec file, ClusterFacts facts) {
    return facts
        .recorded()
        .map(stored -> NodeGroups.withAdministrators(file, keys(stored).administrators()))
        .orElse(file);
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
                  Why.SSH_KEYS_DIFFER,
                  "change authorized_keys: " + change.describe(),
                  Disruption.NONE,
                  // A reboot would interrupt this step.
                  Set.copyOf(plan.draft().ids(node.name())),
                  new NodeScript(
                      node,
                      "changing authorized_keys",
                      "logins/write-keys",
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
    ServerKeys seen = keysFor(hosts, cluster.spec(), cluster.facts());
    LoginKeys wanted =
        keys(
            seen.withEarlierAdministrators(
                withStoredAdministrators(cluster.spec(), cluster.facts())));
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
