package dev.mainstay.bundle.make;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Command;
import dev.mainstay.bundle.Pins;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Finds out which images a Kubernetes release needs when Mainstay has no pin for that release. */
final class KubeadmImages {
  private static final Pattern REFERENCE =
      Pattern.compile("[a-z0-9-]+(\\.[a-z0-9-]+)+(/[a-z0-9][a-z0-9._-]*)+:\\w[\\w.-]*");
  private static final int CHUNK = 1 << 20;
  private static final int OVERLAP = 64;

  private KubeadmImages() {}

  /** Whether this machine runs the binaries that Kubernetes releases for nodes. */
  static boolean isLinux() {
    return System.getProperty("os.name", "").equals("Linux");
  }

  /** What {@code kubeadm config images list} prints; empty if this machine cannot run it. */
  static Optional<List<Contents.Image>> listedBy(Path kubeadm, Pins pins)
      throws InterruptedException {
    try {
      // With an explicit version kubeadm does not use the network.
      List<String> lines =
          new Command(
                  List.of(
                      kubeadm.toString(),
                      "config",
                      "images",
                      "list",
                      "--kubernetes-version",
                      pins.kubernetes().tag()),
                  kubeadm.resolveSibling("."),
                  Map.of())
              .lines("");
      List<String> references = lines.stream().filter(REFERENCE.asMatchPredicate()).toList();
      return references.isEmpty()
          ? Optional.empty()
          : Optional.of(Contents.images(pins, references));
    } catch (IOException | BundleException cannotRun) {
      return Optional.empty();
    }
  }

  /**
   * The images of the nearest pinned release, for machines that cannot run {@code kubeadm}. Its
   * image tags are string constants, so a tag that the binary does not contain has changed.
   *
   * @throws BundleException if a tag has changed
   */
  static List<Contents.Image> assumedFor(Path kubeadm, Pins pins) throws IOException {
    Set<String> missing = new TreeSet<>(pins.images().keySet());
    try (InputStream in = Files.newInputStream(kubeadm)) {
      String tail = "";
      for (byte[] chunk = in.readNBytes(CHUNK); chunk.length > 0; chunk = in.readNBytes(CHUNK)) {
        String text = tail + new String(chunk, StandardCharsets.ISO_8859_1);
        missing.removeIf(image -> text.contains(pins.image(image)));
        tail = text.substring(Math.max(0, text.length() - OVERLAP));
      }
    }
    if (!missing.isEmpty()) {
      throw new BundleException(
          BundleError.IMAGE_LIST_UNAVAILABLE,
          "Kubernetes " + pins.kubernetes(),
          "this release changed the image of "
              + String.join(" and ", missing)
              + ", and this machine cannot run kubeadm to list the new images",
          "Fetch the bundle on Linux, with the cache (XDG_CACHE_HOME) on a file system that allows"
              + " execution. Then copy the bundle's directory into this machine's cache.");
    }
    return Contents.images(pins);
  }
}
