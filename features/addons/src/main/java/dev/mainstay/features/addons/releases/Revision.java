package dev.mainstay.features.addons.releases;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.cluster.remote.KeyedLines;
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
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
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
public final class Revision {
  public static final String DEPLOYED = "deployed";
  static final ApiKind SECRETS = new ApiKind("v1", "Secret", "secrets", true);

  /**
   * Starts the comment with an object's own manifest, if Helm got one with preserved live values.
   */
  private static final String DECLARED = "# Declared: ";

  private static final String INPUTS = "mainstay.dev/inputs";
  private static final String PREREQUISITES = "mainstay.dev/prerequisites";

  private final KubeObject secret;
  private final JsonNode record;
  private @Nullable List<KubeObject> objects;

  Revision(KubeObject secret) {
    this.secret = secret;
    this.record = decode(secret);
  }

  public ReleaseName release() {
    return new ReleaseName(secret.id().namespace(), secret.label("name"));
  }

  public int number() {
    return record.path("version").asInt(0);
  }

  /** Helm's word, such as {@code deployed}, {@code failed} or {@code pending-upgrade}. */
  public String status() {
    return secret.label("status");
  }

  /** When its release was installed. */
  Instant firstDeployed() {
    String time = record.path("info").path("first_deployed").asString("");
    return time.isEmpty() ? Instant.EPOCH : OffsetDateTime.parse(time).toInstant();
  }

  public boolean isOurs() {
    return secret.label("mainstay.dev/addon").equals("true");
  }

  /** The digest of the chart and values that it was installed from; empty if it is not finished. */
  public String inputs() {
    return secret.annotation(INPUTS);
  }

  /** The CRDs and namespaces that were applied before it, each as {@code KIND/NAME}. */
  public List<String> prerequisites() {
    return Stream.of(secret.annotation(PREREQUISITES).split(" ", -1))
        .filter(name -> !name.isEmpty())
        .toList();
  }

  public static String prerequisite(ObjectId id) {
    return id.kind() + "/" + id.name();
  }

  /** Identifies the paths of its secret values; empty if it had none. */
  public String secretPaths() {
    return secret.label("mainstay.dev/secret-values");
  }

  /** The values that it was given. */
  public JsonNode values() {
    return record.path("config");
  }

  public String chartVersion() {
    return record.path("chart").path("metadata").path("version").asString("");
  }

  /** Its objects, without hooks. */
  public List<KubeObject> objects() {
    if (objects == null) {
      objects = objectsOf(record).stream().map(Revision::asDeclared).toList();
    }
    return objects;
  }

  /** The text of one object in the manifest of a revision. */
  public static String document(KubeObject declared, KubeObject applied) {
    return "---\n"
        + (declared.tree().equals(applied.tree())
            ? ""
            : DECLARED + Manifests.json(declared.tree()) + "\n")
        + Manifests.json(applied.tree())
        + "\n";
  }

  private static KubeObject asDeclared(KubeObject stored) {
    return stored
        .text()
        .lines()
        .limit(2)
        .filter(line -> line.startsWith(DECLARED + "{\""))
        .findFirst()
        .map(line ->
            new KubeObject(
                stored.id(),
                JsonMapper.shared().readTree(line.substring(DECLARED.length())),
                stored.text()))
        .orElse(stored);
  }

  public boolean isServerSide() {
    return record.path("apply_method").asString("").equals("ssa");
  }

  /** The CRDs called {@code name} in its chart's crds directory. Only Helm itself stores those. */
  public Stream<KubeObject> bundledCrds(String name) {
    return record
        .at("/chart/files")
        .valueStream()
        .filter(file -> file.path("name").asString("").matches("crds/.*\\.(ya?ml|json)"))
        .map(file -> KeyedLines.decode(file.path("data").asString("")))
        .filter(text -> text.contains(name))
        .flatMap(text -> parse(text).stream())
        .filter(crd -> crd.id().name().equals(name));
  }

  private List<KubeObject> objectsOf(JsonNode part) {
    return parse(part.path("manifest").asString(""));
  }

  private List<KubeObject> parse(String text) {
    try {
      return Manifests.parse(text, secret.id().namespace());
    } catch (Manifests.Invalid invalid) {
      throw unreadable(secret, String.valueOf(invalid.getMessage()));
    }
  }

  public List<KubeObject> hooks() {
    return record.path("hooks").valueStream().flatMap(hook -> objectsOf(hook).stream()).toList();
  }

  /** The patch that marks the Secret of a revision as finished. */
  public static String finished(String inputs, List<String> prerequisites) {
    ObjectNode patch = JsonMapper.shared().createObjectNode();
    patch
        .putObject("metadata")
        .putObject("annotations")
        .put(INPUTS, inputs)
        .put(PREREQUISITES, String.join(" ", prerequisites));
    return patch.toString();
  }

  /** Sets the status {@code failed}, which lets Helm change the release again. */
  public ApiRequest markFailed() {
    ObjectNode changed = (ObjectNode) record.deepCopy();
    changed.withObjectProperty("info").put("status", "failed").put("description", "Interrupted");
    return encode(changed, "failed");
  }

  /** Sets the objects that Helm then upgrades or deletes, and removes hooks that must not run. */
  public ApiRequest replaceObjects(List<KubeObject> visible, Predicate<KubeObject> isSkippedHook) {
    ObjectNode changed = ((ObjectNode) record.deepCopy()).put("manifest", Manifests.join(visible));
    changed
        .withArrayProperty("hooks")
        .removeIf(hook -> objectsOf(hook).stream().anyMatch(isSkippedHook));
    return encode(changed, status());
  }

  /** The result has the Secret's resourceVersion, so it cannot overwrite a later change. */
  private ApiRequest encode(JsonNode changed, String status) {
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
    return ApiRequest.send("PUT", SECRETS.path(secret.id()), copy);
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
