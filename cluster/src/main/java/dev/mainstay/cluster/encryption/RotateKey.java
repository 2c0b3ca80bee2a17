package dev.mainstay.cluster.encryption;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.nodes.reconfigure.NodeDrift;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.cluster.stored.StoredFormat;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;

/** Encrypts all Secrets with a new key, or finishes a rotation that was interrupted. */
public record RotateKey(Hosts hosts, Clock clock) {

  /**
   * A planned rotation.
   *
   * @param resumes whether it finishes an earlier rotation instead of generating a key
   */
  public record Rotation(
      ClusterSpec spec, ClusterFacts facts, Plan<Action> plan, boolean resumes) {}

  /**
   * Plans the rotation. Changes nothing.
   *
   * @throws Failure.Refused unless encryption is on and the masters match the cluster file
   */
  public Rotation plan(ClusterSpec file) throws InterruptedException {
    ClusterFacts facts = new Observe(hosts, clock).all(file);
    StoredFormat.refuseNewer(facts);
    facts.requireManaged(file);
    ClusterSpec spec = file.with(EffectiveSpec.of(file, facts).security());
    refuseUnlessReady(spec, facts);
    PlanEncryption encryption =
        PlanEncryption.ofRotation(spec, facts, new StoredSecrets(hosts).count(spec, facts));
    PlanDraft draft = new PlanDraft();
    draft.show(PlanEncryption.KEYS, PlanEncryption.KEYS_TITLE);
    draft.addAll(PlanEncryption.KEYS, encryption.distribute(_ -> false));
    draft.show(PlanEncryption.SWITCH, PlanEncryption.SWITCH_TITLE);
    draft.addAll(PlanEncryption.SWITCH, encryption.switchOver(_ -> false, draft.ids()));
    return new Rotation(spec, facts, draft.plan(), !encryption.generatesKey());
  }

  static void refuseUnlessReady(ClusterSpec spec, ClusterFacts facts) {
    if (!spec.security().encryptSecrets()) {
      throw refusal(
          "the cluster file does not enable the encryption of Secrets",
          Message.of("Set `secrets: {encrypt: true}` and run %s.", mainstay("apply")));
    }
    for (NodeSpec master : spec.masters()) {
      HostFacts host =
          facts
              .host(master.name())
              .orElseThrow(() ->
                  refusal(
                      master.name() + " is unreachable, and every master needs the new key",
                      Message.of(
                          "Bring the master back, or replace it with %s.",
                          mainstay("apply --replace " + master.name()))));
      if (host.traces().isInDrill()) {
        throw host.inDrill();
      }
      if (!host.isProvisioned()
          || !host.runtime().encryption().isConfigured()
          || host.traces().isInUpgrade()
          || host.traces().isInRestore()
          || host.traces().isRetired()
          || NodeDrift.of(spec, master, host, facts.api()).move().isPresent()) {
        throw refusal(
            master.name() + " does not match the cluster file yet",
            Message.of("Run %s first.", mainstay("apply")));
      }
    }
    ClusterApi api =
        facts
            .api()
            .orElseThrow(() ->
                refusal(
                    "no API server responds",
                    Message.of("Run %s to find the cause.", mainstay("status"))));
    if (api.members().size() != spec.masters().size() || !facts.estranged(spec).isEmpty()) {
      throw refusal(
          "the etcd members differ from the masters in the cluster file",
          Message.of("Run %s first.", mainstay("apply")));
    }
  }

  private static Failure refusal(String why, Message advice) {
    return new Failure.Refused(
        SecretsError.KEY_ROTATION_REFUSED,
        "the encryption key cannot be rotated: " + why,
        Message.of("Nothing was changed. %s", advice));
  }

  /** Runs the steps of {@code rotation}. */
  public StepRunner<Action> runner(Rotation rotation, StopSignal stop) {
    ClusterSpec spec = rotation.spec();
    ClusterFacts facts = rotation.facts();
    RemoteScripts remote = new RemoteScripts(hosts, stop);
    ControlPlane controlPlane = new ControlPlane(spec, facts, remote);
    SecretsSteps steps = new SecretsSteps(spec, facts, remote, controlPlane);
    return (step, progress) -> steps.run((SecretsAction) step.action(), progress);
  }
}
