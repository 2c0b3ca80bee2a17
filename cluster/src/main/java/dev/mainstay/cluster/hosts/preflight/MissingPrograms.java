package dev.mainstay.cluster.hosts.preflight;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostProblems;
import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.model.DeliverySpec;
import dev.mainstay.model.Problem;
import java.util.Set;
import java.util.TreeSet;

/** Checks for the programs that a host must have before any artifact is delivered. */
final class MissingPrograms {
  private MissingPrograms() {}

  /** Adds problems for those that it lacks. */
  static void check(DeliverySpec delivery, HostFacts seen, HostProblems problems) {
    Set<String> lacks = new TreeSet<>(seen.os().lacks());
    if (lacks.remove("bash 5")) {
      problems.error(
          ProvisionError.BASH_TOO_OLD,
          "bash is older than version 5",
          "Upgrade the operating system of the host.");
    }
    if (lacks.remove("curl or wget") && delivery.mirrorInUse().isPresent()) {
      Problem problem =
          Problem.error(
              ProvisionError.REQUIRED_PROGRAM_MISSING,
              problems.where(),
              "the host needs curl or wget to download from the mirror set in `artifactMirror`, but"
                  + " has neither",
              "Install one of them on the host.");
      problems.all().add(delivery.mode() == DeliverySpec.Mode.PULL ? problem : problem.asWarning());
    }
    if (!lacks.isEmpty()) {
      problems.error(
          ProvisionError.REQUIRED_PROGRAM_MISSING,
          "required programs are missing: " + String.join(", ", lacks),
          "Install the packages that provide them: diffutils, findutils, gawk, gzip, procps,"
              + " tar or util-linux.");
    }
  }
}
