package dev.mainstay.cluster.facts;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares a host's lists of the artifacts that Mainstay put there with its files and images. */
record InstalledArtifacts(HostReport report) {
  private static final Pattern IMAGE = Pattern.compile("(?m)^ *(?:- )?image: *[\"']?([^\"'\\s]+)");

  /** The digests of the artifacts that are still as they were installed. */
  Set<String> intact() {
    return Stream.concat(binaries().filter(this::isUnchanged), images())
        .map(List::getFirst)
        .collect(Collectors.toUnmodifiableSet());
  }

  Set<String> addonImages() {
    return images()
        .filter(row -> row.getLast().equals("addon"))
        .map(row -> row.get(1))
        .collect(Collectors.toUnmodifiableSet());
  }

  List<String> lostBinaries() {
    return binaries().map(List::getLast).filter(path -> !report.stats().containsKey(path)).toList();
  }

  /**
   * The images that the control plane, or the rollback of an interrupted upgrade, needs and that
   * containerd lacks.
   */
  Set<String> missingImages(Map<String, String> manifests) {
    return Stream.concat(
            manifests.values().stream(),
            report.textsUnder(HostFacts.Traces.UPGRADE + "/old/").values().stream())
        .flatMap(manifest -> IMAGE.matcher(manifest).results().map(image -> image.group(1)))
        .filter(image -> manifests.containsKey("kube-apiserver") && !hasImage(image))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** {@code SHA256 SIZE MODIFIED PATH} */
  private Stream<List<String>> binaries() {
    return report.rows("/var/lib/mainstay/installed").stream().filter(row -> row.size() == 4);
  }

  private boolean isUnchanged(List<String> row) {
    HostReport.Stat stat = report.stats().get(row.getLast());
    return stat != null
        && row.subList(1, 3).equals(List.of("" + stat.size(), "" + stat.modified()));
  }

  /** {@code SHA256 REFERENCE}, and {@code addon} for the image of an add-on */
  private Stream<List<String>> images() {
    return report.rows("/var/lib/mainstay/imported").stream()
        .filter(row -> row.size() > 1 && hasImage(row.get(1)));
  }

  /** If containerd does not respond, the images count as present until it does. */
  private boolean hasImage(String reference) {
    String listed = report.texts().get("images");
    return listed == null || ("\n" + listed + "\n").contains("\n" + reference + "\n");
  }
}
