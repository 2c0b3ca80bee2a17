package dev.mainstay.cluster.hosts;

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

  private ClusterIds() {}

  /** A random ID for a new cluster. */
  public static String generate() {
    StringBuilder id = new StringBuilder(UUID.randomUUID().toString());
    id.setCharAt(VERSION_INDEX, VERSION);
    return id.toString();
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
