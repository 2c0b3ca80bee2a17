package dev.mainstay.bundle.debian;

import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Parts;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Tries this machine's apt, which knows the site's mirror and proxy, before the caller falls back
 * to {@link DebianArchive}. apt is skipped if the cluster file names a Debian mirror.
 */
public record AptFirst(Upstream upstream, Map<String, String> environment, Parts parts) {
  /** Downloads packages with apt. */
  public interface Download<T> {
    T with(DebianPackages apt) throws IOException, InterruptedException;
  }

  /**
   * The result of {@code download}; empty if apt is skipped or fails.
   *
   * @param what names the packages in the note about a failure
   */
  public <T> Optional<T> attempt(Architecture architecture, String what, Download<T> download)
      throws IOException, InterruptedException {
    DebianPackages apt = new DebianPackages(architecture, environment);
    if (upstream.hasDebianMirror() || !apt.isUsable()) {
      return Optional.empty();
    }
    try {
      return Optional.of(download.with(apt));
    } catch (BundleException failed) {
      parts.note(
          "apt did not provide %s (%s); downloading them from %s"
              .formatted(what, failed.what().lines().toList().getLast(), upstream.debian()));
      return Optional.empty();
    }
  }
}
