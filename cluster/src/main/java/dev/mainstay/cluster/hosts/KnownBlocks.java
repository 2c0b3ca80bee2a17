package dev.mainstay.cluster.hosts;

import dev.mainstay.cluster.remote.HostFile;
import java.util.Base64;
import java.util.LinkedHashMap;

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
   * The file that {@code observe.sh} printed: in base64, or as {@code BEFORE SHA256 AFTER} where
   * the block between the two base64 parts is known.
   *
   * @throws IllegalArgumentException if it is neither
   */
  HostsFile parse(String printed) {
    String[] parts = printed.split(" ", -1);
    if (parts.length != 3) {
      return HostsFile.sharing(decode(printed), this::shared);
    }
    return HostsFile.around(decode(parts[0]), known(parts[1]), decode(parts[2]));
  }

  private static String decode(String base64) {
    return new String(Base64.getDecoder().decode(base64), HostFile.BYTES);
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
