package dev.mainstay.cluster.pipeline;

import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Mutable: collects what the features observe for one plan. */
public final class Observation {
  private final Hosts hosts;
  private final KubernetesVersion finalVersion;
  private final Optional<AddonSupply> addons;
  private final List<Problem> warnings = new ArrayList<>();
  private final Optional<AddonSupply> tools;
  private PlanInput input;

  public Observation(
      Hosts hosts,
      PlanInput input,
      KubernetesVersion finalVersion,
      Optional<AddonSupply> addons,
      Optional<AddonSupply> tools) {
    this.tools = tools;
    this.hosts = hosts;
    this.input = input;
    this.finalVersion = finalVersion;
    this.addons = addons;
  }

  public Hosts hosts() {
    return hosts;
  }

  /** What is known so far. */
  public PlanInput input() {
    return input;
  }

  /** The version in the cluster file. An upgrade may need several plans to reach it. */
  public KubernetesVersion finalVersion() {
    return finalVersion;
  }

  /** The files of add-ons; empty if this plan leaves add-ons as they are. */
  public Optional<AddonSupply> addons() {
    return addons;
  }

  /** The tools that only some steps need, even if this plan leaves add-ons as they are. */
  public AddonSupply tools() {
    return tools.orElseThrow();
  }

  /** Makes {@code fact} available through {@link PlanInput#find}. */
  public void record(Object fact) {
    input = input.with(fact);
  }

  /** Adds files whose content depends on an observation. They must be among a feature's paths. */
  public void addFiles(NodeFiles more) {
    NodeFiles files = input.files();
    input =
        new PlanInput(
            input.cluster(),
            Optional.of(input.bundle()),
            input.clusterId(),
            (node, host) ->
                Stream.concat(files.of(node, host).stream(), more.of(node, host).stream()).toList(),
            input.observed());
  }

  public void warn(Problem warning) {
    warnings.add(warning);
  }

  public List<Problem> warnings() {
    return List.copyOf(warnings);
  }
}
