package dev.mainstay.cluster.nodes.settings;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.json.JsonMapper;

/** Finds the hand edits of CoreDNS and kube-proxy that a plan would overwrite. Changes nothing. */
public record FindLostEdits(Hosts hosts) {
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  /** The add-ons that {@code action} generates again, by the names that kubeadm uses. */
  public static List<String> overwrittenBy(Action action) {
    if (action instanceof UploadConfig upload) {
      return upload.addons();
    }
    return action instanceof KubeProxyFeature.Configure ? List.of("kube-proxy") : List.of();
  }

  /** A warning for each object of {@code addons} that was edited by hand. */
  public List<Problem> find(
      ClusterSpec spec, ClusterFacts facts, KubeadmConfig.HostTraits traits, Set<String> addons)
      throws InterruptedException {
    List<NodeSpec> masters = facts.readyMasters(spec);
    if (addons.isEmpty() || masters.isEmpty()) {
      return List.of();
    }
    ClusterSpec applied = facts.recorded().orElse(spec);
    ClusterSpec before = spec.with(applied.kubernetes()).with(applied.settings());
    List<String> arguments = new ArrayList<>(List.of(applied.kubernetes().tag()));
    arguments.addAll(new TreeSet<>(addons));
    String output;
    try {
      output =
          new RemoteScripts(hosts)
              .feed(
                  masters.getFirst(),
                  "reading the add-ons",
                  "nodes/settings/edits",
                  Secret.of(KubeadmConfig.ofAll(before, masters.getFirst(), traits)),
                  arguments,
                  DEADLINE);
    } catch (Failure failed) {
      Failure unchecked =
          new Failure.Failed(
              SettingsError.MANUAL_EDITS_UNCHECKED,
              String.join(", ", new TreeSet<>(addons)),
              "this plan overwrites any manual edits to these add-ons, and the check for such edits"
                  + " failed: "
                  + failed.getMessage(),
              Message.of("Run %s to check again.", mainstay("plan")));
      // an interrupted upgrade has passed this check, and must be finished
      if (!facts.isInUpgrade()) {
        throw unchecked;
      }
      return List.of(unchecked.asProblem().asWarning());
    }
    refuseForeignDns(output);
    List<Problem> problems = new ArrayList<>();
    AddonEdits.find(output, spec.settings().kubeProxy())
        .forEach((object, edits) ->
            problems.add(
                Problem.warning(
                    SettingsError.MANUAL_EDITS_OVERWRITTEN,
                    object.contains("kube-proxy") ? "kube-proxy" : "coredns",
                    "%s was edited manually, and this plan overwrites it. These edits will be lost: %s"
                        .formatted(object, String.join("; ", edits)),
                    object.equals("ConfigMap kube-proxy")
                        ? "To keep these edits, add them under `kubeProxy` in the cluster file."
                        : "kubeadm regenerates this object, so repeat your edits after the run.")));
    return problems;
  }

  /** kubeadm's CoreDNS always has the Service kube-dns, which is the only Service in the output. */
  private static void refuseForeignDns(String output) {
    List<String> kinds =
        KeyedLines.parse(output).getOrDefault("live", List.of()).stream()
            .flatMap(live ->
                JsonMapper.shared()
                    .readTree(Base64.getDecoder().decode(live))
                    .path("items")
                    .valueStream())
            .map(object -> object.path("kind").asString(""))
            .toList();
    if (kinds.contains("Deployment") && !kinds.contains("Service")) {
      throw new Failure.Refused(
          SettingsError.COREDNS_NOT_MANAGED,
          "this plan would overwrite the Deployment coredns, which is not kubeadm's: the Service"
              + " kube-dns does not exist",
          "Nothing was changed. To keep your DNS server, set `dns: {managed: false}` in the cluster"
              + " file.");
    }
  }
}
