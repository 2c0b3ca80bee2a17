package dev.mainstay.cluster.facts;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Mutable: the hosts blocks that were seen so far. A host whose block is among them sends only its
 * digest. Otherwise the traffic and memory of an observation would grow with the square of the
 * number of nodes.
 */
public final class KnownBlocks {
  /** The nodes of a cluster have one block, or two during a change. */
  private static final int OFFERED = 4;

  private final LinkedHashMap<String, BlockLines> bySha256 = new LinkedHashMap<>();

  /** The digests of the latest blocks, with commas, for {@code observe.sh}. */
  public synchronized String digests() {
    return String.join(",", bySha256.sequencedKeySet().reversed().stream().limit(OFFERED).toList());
  }

  /**
   * The reported /etc/hosts, which lacks its block if that is known.
   *
   * @throws IllegalArgumentException if it is not
   */
  HostsFile parse(HostReport report) {
    Map<String, String> texts = report.texts();
    return texts.containsKey("before-hosts-block")
        ? HostsFile.around(
            texts.get("before-hosts-block"),
            known(report.byPath("hosts-block").getOrDefault("-", "")),
            texts.getOrDefault("after-hosts-block", ""))
        : HostsFile.sharing(texts.getOrDefault("/etc/hosts", ""), this::shared);
  }

  private synchronized BlockLines known(String sha256) {
    BlockLines lines = bySha256.get(sha256);
    if (lines == null) {
      throw new IllegalArgumentException(
          "the host reported an unknown digest for Mainstay's block in /etc/hosts");
    }
    return lines;
  }

  private synchronized BlockLines shared(String text) {
    return bySha256.computeIfAbsent(BlockLines.digest(text), _ -> BlockLines.of(text));
  }
}
