package dev.mainstay.cluster.provision;

import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.model.DeliverySpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The programs that a host needs of its own, before any artifact has arrived. */
final class MissingPrograms {
  private MissingPrograms() {}

  /** Adds problems for those that it lacks. */
  static void check(DeliverySpec delivery, HostFacts seen, String where, List<Problem> problems) {
    Set<String> lacks = new TreeSet<>(seen.lacks());
    if (lacks.remove("bash 5")) {
      problems.add(
          Problem.error(
              where, "has a bash older than version 5", "install a newer release of its system"));
    }
    if (lacks.remove("curl or wget") && delivery.mirrorInUse().isPresent()) {
      Problem problem =
          Problem.error(
              where,
              "has neither curl nor wget to download from artifactMirror",
              "install one of them there");
      problems.add(delivery.mode() == DeliverySpec.Mode.PULL ? problem : problem.asWarning());
    }
    if (!lacks.isEmpty()) {
      problems.add(
          Problem.error(
              where,
              "has no " + String.join(", ", lacks),
              "install the packages that have them: diffutils, findutils, gawk, gzip, procps, tar,"
                  + " util-linux"));
    }
  }
}
