package dev.mainstay.cluster.etcd.contents;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The kinds of objects that can be read from a snapshot, with the fields that Mainstay uses. The
 * numbers are those of {@code generated.proto} in k8s.io/api, and never change.
 */
public enum StoredKind {
  CLAIM(
      "persistentvolumeclaims/",
      message(2, "spec", text(3, "volumeName"), text(5, "storageClassName"))),
  VOLUME(
      "persistentvolumes/",
      message(
          2,
          "spec",
          inline(
              2,
              message(3, "hostPath", text(1, "path"), text(2, "type")),
              message(20, "local", text(1, "path"))),
          message(4, "claimRef", text(2, "namespace"), text(3, "name"), text(4, "uid")),
          text(6, "storageClassName"),
          message(
              9,
              "nodeAffinity",
              message(
                  1,
                  "required",
                  messages(
                      1,
                      "nodeSelectorTerms",
                      messages(
                          1,
                          "matchExpressions",
                          text(1, "key"),
                          text(2, "operator"),
                          texts(3, "values"))))))),
  STORAGE_CLASS("storageclasses/", text(2, "provisioner")),
  NODE("minions/", inline(0)),
  /** Only the ConfigMap with the stored configuration. */
  CONFIGURATION("configmaps/kube-system/mainstay", map(2, "data"));

  private static final ByteBuffer MAGIC = UTF_8.encode("k8s\0").asReadOnlyBuffer();
  private static final Field METADATA =
      message(
          1,
          "metadata",
          text(1, "name"),
          text(3, "namespace"),
          text(5, "uid"),
          map(11, "labels"),
          map(12, "annotations"),
          messages(13, "ownerReferences", text(1, "kind"), text(4, "uid")));

  /** Copies one field of a message into its JSON object. */
  private interface Field {
    void copy(Protobuf from, ObjectNode to);
  }

  private final String path;

  @SuppressWarnings("ImmutableEnumChecker") // its lambdas have no state
  private final Field content;

  StoredKind(String path, Field content) {
    this.path = "/registry/" + path;
    this.content = content;
  }

  boolean hasKey(String key) {
    return path.endsWith("/") ? key.startsWith(path) : key.equals(path);
  }

  /** The object as the API would return it; empty if {@code value} is encrypted. */
  Optional<JsonNode> decode(ByteBuffer value) {
    if (value.mismatch(MAGIC) != MAGIC.limit()) {
      return Optional.empty();
    }
    Protobuf envelope = Protobuf.of(value.slice(MAGIC.limit(), value.limit() - MAGIC.limit()));
    ObjectNode object = JsonMapper.shared().createObjectNode();
    copy(envelope.bytes(2), object, METADATA, content);
    return Optional.of(object);
  }

  private static void copy(ByteBuffer message, ObjectNode to, Field... fields) {
    Protobuf from = Protobuf.of(message);
    Stream.of(fields).forEach(field -> field.copy(from, to));
  }

  private static Field text(int number, String name) {
    return (from, to) -> from.all(number).forEach(one -> to.put(name, Protobuf.text(one)));
  }

  private static Field texts(int number, String name) {
    return (from, to) ->
        from.all(number).forEach(one -> to.withArrayProperty(name).add(Protobuf.text(one)));
  }

  private static Field map(int number, String name) {
    return (from, to) ->
        from.all(number).stream()
            .map(Protobuf::of)
            .forEach(entry ->
                to.withObjectProperty(name)
                    .put(Protobuf.text(entry.bytes(1)), Protobuf.text(entry.bytes(2))));
  }

  private static Field message(int number, String name, Field... fields) {
    return (from, to) -> from.all(number).forEach(one -> copy(one, to.putObject(name), fields));
  }

  private static Field messages(int number, String name, Field... fields) {
    return (from, to) ->
        from.all(number).forEach(one -> copy(one, to.withArrayProperty(name).addObject(), fields));
  }

  /** A message whose fields are those of its parent in JSON. */
  private static Field inline(int number, Field... fields) {
    return (from, to) -> from.all(number).forEach(one -> copy(one, to, fields));
  }
}
