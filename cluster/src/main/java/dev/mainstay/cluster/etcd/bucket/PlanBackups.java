package dev.mainstay.cluster.etcd.bucket;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleUpdates;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.EtcdBackupSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Plans what a master needs to encrypt and upload its scheduled backups. */
public record PlanBackups(EtcdBackupSpec spec, Bundle bundle, Optional<BucketAccess> bucket) {
  private static final String BUCKET = "hosts/bucket";

  /**
   * The step that gives {@code master} new bucket settings; empty if it has the right ones.
   *
   * @throws Failure.Refused if the bundle does not have the tools for such backups
   */
  public Optional<Step<Action>> step(NodeSpec master, HostFacts host, Set<String> after) {
    if (spec.every().isPresent() && !spec.recipients().isEmpty()) {
      BundleUpdates.requireTools(
          bundle.on(host.architecture()).manifest(),
          bucket.isPresent() ? List.of("age", "curl") : List.of("age"),
          "etcd.backup");
    }
    HostFacts.Installed installed = host.installed();
    return bucket
        .filter(access ->
            !access.sha256().equals(installed.files().get(BucketAccess.PATH))
                || !installed.modes().getOrDefault(BucketAccess.PATH, "600").equals("600"))
        .map(access ->
            Steps.onNode(
                BUCKET,
                master,
                StepReason.SETTINGS_DIFFER,
                "test the backup bucket %s, and save its settings and credentials"
                    .formatted(access.spec().url()),
                Disruption.NONE,
                after,
                new ConnectBucket(master, access)));
  }
}
