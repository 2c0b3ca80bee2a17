package dev.mainstay.bundle.make;

import dev.mainstay.bundle.Parts;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.debian.AptFirst;
import dev.mainstay.bundle.debian.DebianArchive;
import dev.mainstay.bundle.download.Downloads;
import dev.mainstay.bundle.tools.HostTools;
import dev.mainstay.bundle.tools.PackedTools;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Gets the host tools for a fetch from the first source that works.
 *
 * <ol>
 *   <li>The installed Mainstay package, which contains them.
 *   <li>This machine's apt, which knows the site's mirror and proxy. It is skipped if the cluster
 *       file names a Debian mirror.
 *   <li>Debian's archive or that mirror, directly.
 * </ol>
 */
record ToolSources(PackedTools packed, Upstream upstream, Map<String, String> environment)
    implements BundleFetch.Tools {
  @Override
  public void take(Architecture architecture, Making making, Downloads downloads, Parts parts)
      throws IOException, InterruptedException {
    making.tools(
        parts,
        (work, file, part) -> {
          if (packed.isThere()) {
            return packed.copy(architecture, file);
          }
          Optional<HostTools> viaApt =
              new AptFirst(upstream, environment, parts)
                  .attempt(
                      architecture,
                      "the host tools",
                      apt -> HostTools.download(apt, architecture, work.resolve("via-apt")));
          HostTools tools =
              viaApt.isPresent()
                  ? viaApt.get()
                  : HostTools.download(
                      new DebianArchive(downloads, upstream, architecture, part),
                      architecture,
                      work);
          return tools.write(file);
        });
  }
}
