package dev.mainstay.bundle.make;

import dev.mainstay.bundle.Parts;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.debian.AptFirst;
import dev.mainstay.bundle.download.Downloads;
import dev.mainstay.bundle.tools.HostTools;
import dev.mainstay.bundle.tools.PackedTools;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.util.Map;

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
        (work, file, part) ->
            packed.isThere()
                ? packed.copy(architecture, file)
                : new AptFirst(upstream, environment, downloads, parts)
                    .get(architecture, "the host tools", work, part, HostTools::download)
                    .write(file));
  }
}
