package dev.mainstay.cluster.facts;

import dev.mainstay.model.Profile;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/**
 * Generates cluster IDs. An ID also records which defaults applied when its cluster was created,
 * because it is the only value that every host, the stored configuration and every backup contain.
 * Releases without security profiles generated UUIDs of version 4.
 */
public final class ClusterIds {
  /** RFC 9562 reserves this version for UUIDs with an application-specific meaning. */
  private static final char VERSION = '8';

  private static final int VERSION_INDEX = 14;

  /** Includes the version. Earlier IDs have 42 random bits in its place. */
  private static final String MARKER = "-0000-8000-8003-";

  private static final String MARKER_WITHOUT_ENCRYPTION = "-0000-8000-8002-";

  private static final String MARKER_WITHOUT_FIREWALL = "-0000-8000-8001-";

  private static final int MARKER_INDEX = 8;

  private ClusterIds() {}

  /** A random ID for a new cluster. */
  public static String generate() {
    return new StringBuilder(UUID.randomUUID().toString())
        .replace(MARKER_INDEX, MARKER_INDEX + MARKER.length(), MARKER)
        .toString();
  }

  /** Whether the cluster was created with fast failover, graceful shutdown and reserved memory. */
  public static boolean hasFailoverDefaults(String id) {
    return hasFirewallDefault(id) || id.startsWith(MARKER_WITHOUT_FIREWALL, MARKER_INDEX);
  }

  /** Whether the cluster has a firewall unless its file turns it off. */
  public static boolean hasFirewallDefault(String id) {
    return hasEncryptionDefaults(id) || id.startsWith(MARKER_WITHOUT_ENCRYPTION, MARKER_INDEX);
  }

  /** Whether the cluster was created with encryption and NetworkPolicies as its defaults. */
  public static boolean hasEncryptionDefaults(String id) {
    return id.startsWith(MARKER, MARKER_INDEX);
  }

  /** The ID of an adopted cluster. It is the same in a resumed run, and implies no profile. */
  public static String ofAdopted(String caDigest) {
    return UUID.nameUUIDFromBytes(caDigest.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** Whether the ID is a result of {@link #ofAdopted}. */
  public static boolean isAdopted(String id) {
    return id.matches(".{14}3.{4}[89ab].*");
  }

  /** The profile that the cluster with this ID has unless its file selects one. */
  public static Optional<Profile> defaultProfile(String id) {
    return id.length() > VERSION_INDEX && id.charAt(VERSION_INDEX) == VERSION
        ? Optional.of(Profile.BASELINE)
        : Optional.empty();
  }
}
