package dev.mainstay.features.servers;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.Address;
import dev.mainstay.model.MachineSpec;
import dev.mainstay.model.NodeName;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The labels of a server. They are a stored format, and their values are valid at every provider.
 */
public final class Labels {
  static final String NODE = "mainstay-node";

  /** Identifies what was ordered. A server that a person resizes or migrates is not outdated. */
  static final String MACHINE = "mainstay-machine";

  /** The public host key from the user data, until the server has stopped using it. */
  static final String FIRST_KEY = "mainstay-first-key";

  /** The monthly list price in hundredths, for when the type is no longer offered. */
  static final String PRICE = "mainstay-price";

  static final String HOST_KEY = "mainstay-host-key";

  /** Set when its node has passed the removal gate and was drained. It never returns to service. */
  static final String LEAVING = "mainstay-leaving";

  /** The value of {@link #LEAVING} if the whole cluster is being deleted. */
  static final String DESTROY = "destroy";

  /** Set from autopilot's order for a scaled group until the node is in service. */
  static final String JOINING = "mainstay-joining";

  private static final String KEY_TYPE = "ssh-ed25519 ";

  /** The bytes that precede the 32 of an Ed25519 key (RFC 8709). */
  private static final String KEY_HEADER = "0000000b7373682d6564323535313900000020";

  private Labels() {}

  static boolean belongsTo(Server server, String clusterId) {
    return !clusterId.isEmpty()
        && server.label(Provider.ID).equals(clusterId)
        && NodeName.isValid(server.label(NODE));
  }

  public static NodeName node(Server server) {
    return new NodeName(server.label(NODE));
  }

  public static boolean isJoining(Server server) {
    return !server.label(JOINING).isEmpty() && !isLeaving(server);
  }

  public static boolean isLeaving(Server server) {
    return !server.label(LEAVING).isEmpty();
  }

  /** Only a person may finish such a removal, because its node was not drained. */
  public static boolean isMarkedByDestroy(Server server) {
    return server.label(LEAVING).equals(DESTROY);
  }

  /** Kubernetes is never installed on a server that still has its first key. */
  public static boolean isUnfinished(Server server) {
    return !server.label(FIRST_KEY).isEmpty();
  }

  /** Whether Kubernetes may be installed on it. */
  public static boolean isReady(Server server) {
    return !isUnfinished(server)
        && key(server, HOST_KEY).isPresent()
        && Address.parse(server.address()).filter(Address::isOfAHost).isPresent();
  }

  static String machine(String type, String location, String image) {
    return HostFile.sha256(type + "\n" + location + "\n" + image).substring(0, 16);
  }

  /** A server without the label is not outdated, because nothing is known about it. */
  static boolean isOutdated(Server server, MachineSpec wanted) {
    return !server.label(MACHINE).isEmpty()
        && wanted.types().stream()
            .flatMap(type ->
                wanted.locations().stream()
                    .map(location -> machine(type, location, wanted.image())))
            .noneMatch(server.label(MACHINE)::equals);
  }

  /** A whole Ed25519 public key in 50 digits and lower-case letters. */
  static String encode(String publicKey) {
    return new BigInteger(
            1, Base64.getDecoder().decode(publicKey.split(" ", -1)[1]), KEY_HEADER.length() / 2, 32)
        .toString(36);
  }

  static Optional<String> key(Server server, String label) {
    return Optional.of(server.label(label))
        .filter(text -> text.matches("[0-9a-z]{1,50}"))
        .map(text -> new BigInteger(text, 36))
        .filter(key -> key.bitLength() <= 256)
        .map(key ->
            KEY_TYPE
                + Base64.getEncoder()
                    .encodeToString(HexFormat.of().parseHex(KEY_HEADER + "%064x".formatted(key))));
  }
}
