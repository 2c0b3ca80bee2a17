package dev.mainstay.bundle.debian;

import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Parts;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.download.Downloads;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Downloads with this machine's apt, which knows the site's mirror and proxy. It uses {@link
 * DebianArchive} instead if apt is missing or fails, or if the cluster file names a Debian mirror.
 */
public record AptFirst(
    Upstream upstream, Map<String, String> environment, Downloads downloads, Parts parts) {
  /** Downloads packages into the directory {@code work}, and checks them. */
  public interface Download<T> {
    T from(DebianSource source, Architecture architecture, Path work)
        throws IOException, InterruptedException;
  }

  /** Runs {@code download}. {@code what} names the packages in the note about a failure of apt. */
  public <T> T get(
      Architecture architecture, String what, Path work, Parts.Part part, Download<T> download)
      throws IOException, InterruptedException {
    DebianPackages apt = new DebianPackages(architecture, environment);
    if (!upstream.hasDebianMirror() && apt.isUsable()) {
      try {
        return download.from(apt, architecture, work.resolve("via-apt"));
      } catch (BundleException failed) {
        parts.note(
            "apt did not provide %s (%s); downloading them from %s"
                .formatted(what, failed.what().lines().toList().getLast(), upstream.debian()));
      }
    }
    return download.from(
        new DebianArchive(downloads, upstream, architecture, part, true), architecture, work);
  }
}
