package dev.mainstay.cluster.charts;

import dev.mainstay.cluster.objects.KubeObject;
import dev.mainstay.cluster.objects.Manifests;
import dev.mainstay.model.Failure;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * One revision of a Helm release, which Helm stores in a Secret as gzipped JSON.
 *
 * <p>Mainstay labels its releases, and Helm copies labels to every later revision. After a revision
 * has become ready, Mainstay annotates its Secret with the digest of its inputs. Helm does not copy
 * annotations, so an interrupted or manual upgrade never looks finished.
 */
final class Revision {
  static final String DEPLOYED = "deployed";
  private static final String INPUTS = "mainstay.dev/inputs";
  private static final String PREREQUISITES = "mainstay.dev/prerequisites";

  private final KubeObject secret;
  private final JsonNode record;

  Revision(KubeObject secret) {
    this.secret = secret;
    this.record = decode(secret);
  }

  ReleaseName release() {
    return new ReleaseName(secret.id().namespace(), secret.label("name"));
  }

  int number() {
    return record.path("version").asInt(0);
  }

  /** Helm's word, such as {@code deployed}, {@code failed} or {@code pending-upgrade}. */
  String status() {
    return secret.label("status");
  }

  /** When its release was installed. */
  Instant firstDeployed() {
    String time = record.path("info").path("first_deployed").asString("");
    return time.isEmpty() ? Instant.EPOCH : OffsetDateTime.parse(time).toInstant();
  }

  boolean isOurs() {
    return secret.label("mainstay.dev/addon").equals("true");
  }

  /** The digest of the chart and values that it was installed from; empty if it is not finished. */
  String inputs() {
    return secret.annotation(INPUTS);
  }

  /** The CRDs and namespaces that were applied before it, each as {@code KIND/NAME}. */
  List<String> prerequisites() {
    return Stream.of(secret.annotation(PREREQUISITES).split(" ", -1))
        .filter(name -> !name.isEmpty())
        .toList();
  }

  /** Identifies the paths of its secret values; empty if it had none. */
  String secretPaths() {
    return secret.label("mainstay.dev/secret-values");
  }

  /** The value that it was given at {@code path}; empty if there is none. */
  String value(List<String> path) {
    JsonNode value = record.path("config");
    for (String key : path) {
      value = value.path(key);
    }
    return value.asString("");
  }

  String chartVersion() {
    return record.path("chart").path("metadata").path("version").asString("");
  }

  /** Its objects, without hooks. */
  List<KubeObject> objects() {
    return objectsOf(record);
  }

  private List<KubeObject> objectsOf(JsonNode part) {
    try {
      return Manifests.parse(part.path("manifest").asString(""), secret.id().namespace());
    } catch (Manifests.Invalid invalid) {
      throw unreadable(secret, String.valueOf(invalid.getMessage()));
    }
  }

  /** The objects that Helm creates when it uninstalls the release. */
  List<KubeObject> deleteHooks() {
    return record
        .path("hooks")
        .valueStream()
        .filter(hook ->
            hook.path("events")
                .valueStream()
                .anyMatch(event -> event.asString("").endsWith("-delete")))
        .flatMap(hook -> objectsOf(hook).stream())
        .toList();
  }

  /** The patch that marks the Secret of a revision as finished. */
  static String finished(String inputs, List<String> prerequisites) {
    ObjectNode patch = JsonMapper.shared().createObjectNode();
    patch
        .putObject("metadata")
        .putObject("annotations")
        .put(INPUTS, inputs)
        .put(PREREQUISITES, String.join(" ", prerequisites));
    return patch.toString();
  }

  /** Its Secret with the status {@code failed}, which lets Helm change the release again. */
  String markedFailed() {
    ObjectNode changed = (ObjectNode) record.deepCopy();
    changed.withObjectProperty("info").put("status", "failed").put("description", "Interrupted");
    return encode(changed, "failed");
  }

  /** Its Secret with other objects, which are those that an uninstallation then deletes. */
  String withObjects(List<KubeObject> objects) {
    return encode(
        ((ObjectNode) record.deepCopy()).put("manifest", Manifests.join(objects)), status());
  }

  /** The result has the Secret's resourceVersion, so it cannot overwrite a later change. */
  private String encode(JsonNode changed, String status) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(JsonMapper.shared().writeValueAsBytes(changed));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    ObjectNode copy =
        ((ObjectNode) secret.tree().deepCopy()).put("apiVersion", "v1").put("kind", "Secret");
    ObjectNode metadata = copy.withObjectProperty("metadata");
    metadata.remove(List.of("annotations", "managedFields"));
    metadata.withObjectProperty("labels").put("status", status);
    Base64.Encoder base64 = Base64.getEncoder();
    copy.putObject("data")
        .put("release", base64.encodeToString(base64.encode(bytes.toByteArray())));
    return copy.toString();
  }

  private static JsonNode decode(KubeObject secret) {
    Base64.Decoder base64 = Base64.getDecoder();
    String data = secret.tree().path("data").path("release").asString("");
    try (InputStream in =
        new GZIPInputStream(new ByteArrayInputStream(base64.decode(base64.decode(data))))) {
      return JsonMapper.shared().readValue(in, ObjectNode.class);
    } catch (IOException | IllegalArgumentException | JacksonException damaged) {
      throw unreadable(secret, "it is not a Helm release");
    }
  }

  private static Failure unreadable(KubeObject secret, String why) {
    return new Failure.Failed(
        ChartError.ADDON_QUERY_FAILED,
        "cannot read the Secret " + secret.id().namespace() + "/" + secret.id().name() + ": " + why,
        "Helm stores one revision of an add-on in that Secret. Delete the Secret, then run the same"
            + " command again.");
  }
}
