package dev.mainstay.controller.volumes;

import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The place of a claim in a database of CloudNativePG, whose instances all have the same data. The
 * operator names the claims of an instance after it, and labels them with its role.
 *
 * @param database the UID of its Cluster
 * @param instance the name of the instance, and of the claim with its main data
 */
public record Replica(String database, String instance, boolean isPrimary) {
  /** Empty for any other claim. */
  public static Optional<Replica> of(JsonNode claim) {
    JsonNode labels = claim.at("/metadata/labels");
    String instance = labels.path("cnpg.io/instanceName").asString("");
    return claim
        .at("/metadata/ownerReferences")
        .valueStream()
        .filter(owner -> owner.path("kind").asString("").equals("Cluster"))
        .map(owner -> owner.path("uid").asString(""))
        .filter(uid ->
            uid.matches("[0-9a-f-]+")
                && !instance.isEmpty()
                && claim.at("/metadata/name").asString("").startsWith(instance))
        .findFirst()
        .map(uid ->
            new Replica(
                uid,
                instance,
                labels.path("cnpg.io/instanceRole").asString("").equals(Snapshot.PRIMARY)));
  }

  /** The tags for a backup of the claim {@code name}. */
  Stream<String> tags(String name) {
    Stream<String> role =
        Stream.of(Snapshot.ROLE + "=" + (isPrimary ? Snapshot.PRIMARY : Snapshot.STANDBY));
    return Stream.concat(
        Stream.of(Snapshot.DATABASE + "=" + database), role.filter(_ -> name.equals(instance)));
  }
}
