package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.ImageSource;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Declares {@code addons}. */
final class AddonKeys {
  private static final String REMOTE =
      "chart: web, repo: \"https://charts.example.com\", version: 1.2.0";
  private static final String LOGIN = "username: ci, password: {env: REGISTRY_PASSWORD}";
  private static final String UPGRADES = "Mainstay upgrades the add-on.";
  private static final String NEXT_DOWNLOAD = "The next download uses the new setting.";

  static final List<Key<AddonSource.RemoteManifests>> DOWNLOAD =
      List.of(
          key("url", Type.HTTP_URL, "The URL of a manifest file, without credentials.")
              .required()
              .example(download())
              // the query may contain a token
              .storedAs(manifests -> manifests.url().toString().replaceFirst("\\?.*", "")),
          key(
                  "sha256",
                  Type.matching("SHA-256 digest", "^[0-9a-fA-F]{64}$"),
                  "The digest that the file must have.")
              .required()
              .example(download())
              .storedAs(AddonSource.RemoteManifests::sha256));

  /** An image is stored as its reference alone, so these keys are only read. */
  static final List<Key<ImageSource>> PRIVATE_IMAGE =
      List.of(
          key("image", Type.STRING, "The reference of an image in a private registry.")
              .required()
              .example(privateImage())
              .notStored(),
          key(
                  "username",
                  Type.STRING,
                  "The user name for the registry. You must also set `password`.")
              .example(privateImage())
              .notStored(),
          key(
                  "password",
                  DeliveryKeys.SECRET,
                  "The password for the registry. Specify the value directly, or use `{env: NAME}`"
                      + " or `{file: PATH}`.")
              .example(privateImage())
              .notStored());

  private static final List<Key<AddonSpec>> COMMON =
      List.of(
          key(
                  "chart",
                  Type.STRING,
                  "A Helm chart. With `repo`, this is the name of a chart in that repository."
                      + " Otherwise, it is an `oci://` URL, or the path of a chart directory or a"
                      + " chart archive.")
              .example(example("chart: charts/web"))
              .storedAs(StoredAddons::chart),
          key(
                  "repo",
                  Type.matching("HTTP, HTTPS or OCI URL", "^(https?|oci)://"),
                  "The URL of a chart repository or an OCI registry, without credentials.")
              .elsewhereCalled("repository", "repourl")
              .example(example(REMOTE))
              .storedAs(addon ->
                  StoredAddons.remote(addon)
                      .flatMap(AddonSource.RemoteChart::repository)
                      .map(URI::toString)),
          key(
                  "version",
                  Type.STRING,
                  "The exact version of the chart. A chart from a repository or a registry requires"
                      + " this key.")
              .example(example(REMOTE))
              .storedAs(addon -> StoredAddons.remote(addon).map(AddonSource.RemoteChart::version)),
          key(
                  "username",
                  Type.STRING,
                  "The user name for the chart's repository or registry. You must also set"
                      + " `password`.")
              .example(example(REMOTE + ", " + LOGIN))
              .onChange(NEXT_DOWNLOAD)
              .notStored(),
          key(
                  "password",
                  DeliveryKeys.SECRET,
                  "The password for the chart's repository or registry. Specify the value directly,"
                      + " or use `{env: NAME}` or `{file: PATH}`.")
              .example(example(REMOTE + ", " + LOGIN))
              .onChange(NEXT_DOWNLOAD)
              .notStored(),
          key(
                  "ca",
                  Type.PATH,
                  "A file with the CA certificate of the chart's repository or registry.")
              .example(example(REMOTE + ", ca: ca.pem"))
              .onChange(NEXT_DOWNLOAD)
              .notStored(),
          key(
                  "manifests",
                  Type.either(Type.PATH, Type.mapping(DOWNLOAD)).orList(),
                  "Kubernetes manifests: a file, a directory, or a file to download. Of a"
                      + " directory, Mainstay reads all `.yaml`, `.yml` and `.json` files,"
                      + " including those in subdirectories. A directory with a"
                      + " `kustomization.yaml` is built with Kustomize instead.")
              .example(example("manifests: manifests/"))
              .storedAs(StoredAddons::manifests),
          key(
                  "namespace",
                  Type.DNS_LABEL,
                  "The namespace of the Helm release, and of the objects that do not specify one."
                      + " Mainstay creates it if necessary. Built-in add-ons have fixed"
                      + " namespaces.")
              .byDefault(AddonSpec.DEFAULT_NAMESPACE)
              .example(example("chart: charts/web, namespace: shop"))
              .onChange(
                  "Mainstay removes the add-on from the old namespace and installs it in the new"
                      + " one. You must confirm the removal.")
              .storedAs(addon ->
                  addon.builtIn().isPresent() ? AddonSpec.DEFAULT_NAMESPACE : addon.namespace()),
          key(
                  "values",
                  Type.either(Type.PATH, Type.json("mapping", "object")).orList(),
                  "The values for the chart as a mapping or as YAML text, or the path of a values"
                      + " file. In a list, later entries take precedence, and all but the last must"
                      + " be paths. Mainstay uses only these values, and does not keep values from"
                      + " earlier revisions.")
              .example(example("chart: charts/web, values: {replicas: 3}"))
              .storedAs(StoredAddons::values),
          key(
                  "secretValues",
                  Type.mapOf("mapping of paths to secrets", DeliveryKeys.SECRET),
                  "Chart values that must not appear in a plan or a message. Each key is the path"
                      + " of a value, as in `helm --set`: `auth.password` or `env[0].value`. Write"
                      + " a dot inside a part as `\\.`. Each value is `{env: NAME}`, `{file: PATH}`"
                      + " or the secret itself.")
              .example(
                  example("chart: charts/web, secretValues: {auth.password: {env: WEB_PASSWORD}}"))
              .storedAs(StoredAddons::secretValues),
          key(
                  "images",
                  Type.listOf(
                      "list of images", Type.either(Type.STRING, Type.mapping(PRIVATE_IMAGE))),
                  "Images to deliver to every node, so that the nodes need no registry. An entry"
                      + " that ends in `.tar`, `.tar.gz` or `.tgz` is the path of an image archive."
                      + " Any other entry is an image reference with a tag or a digest, which the"
                      + " control machine pulls.")
              .example(example("images: [web.tar, \"nginx:1.29\"]"))
              .onChange("Mainstay delivers new and changed images. Running pods are not restarted.")
              .storedAs(StoredAddons::images),
          key(
                  "addresses",
                  Type.listOf("list of address ranges", Type.STRING),
                  "The addresses that `load-balancer` assigns to Services. Each entry is a range"
                      + " (`FIRST-LAST`), a network in CIDR notation, or one address. The addresses"
                      + " must be unused, and in the same layer 2 network as the nodes. Only"
                      + " `load-balancer` has this key, and requires it.")
              .example("addons:\n  load-balancer: {addresses: [192.0.2.100-192.0.2.120]}")
              .onChange("A Service whose address is no longer listed gets a new address.")
              .storedAs(StoredAddons::addresses),
          key(
                  "wait",
                  Type.BOOLEAN,
                  "If `false`, Mainstay waits only for the hooks of the add-on. Use this for"
                      + " objects that do not become ready, such as a claim that no pod uses yet,"
                      + " or a Job that deletes itself.")
              .byDefault(true)
              .example(example("chart: charts/web, wait: false"))
              .onChange("The change takes effect immediately.")
              .storedAs(AddonSpec::isAwaited),
          key(
                  "timeout",
                  Type.DURATION,
                  "How long to wait until the objects of the add-on are ready. The maximum is 24"
                      + " hours.")
              .byDefault(GoDuration.text(AddonSpec.DEFAULT_TIMEOUT))
              .example(example("chart: charts/web, timeout: 15m"))
              .onChange("The change takes effect immediately.")
              .storedAs(addon -> GoDuration.text(addon.timeout())),
          key(
                  "ignoreDrift",
                  Type.BOOLEAN,
                  "If `true`, Mainstay does not check whether others have changed or deleted the"
                      + " objects of the add-on. An upgrade of the add-on still overwrites such"
                      + " changes.")
              .byDefault(false)
              .example(example("chart: charts/web, ignoreDrift: true"))
              .onChange("The change takes effect immediately.")
              .storedAs(AddonSpec::ignoreDrift),
          key(
                  "ignoreFields",
                  Type.mapOf(
                      "mapping of objects to lists of paths",
                      Type.listOf("list of paths", Type.STRING)),
                  "Fields that Mainstay sets only when it creates an object. Repairs and upgrades"
                      + " keep their live values. Each key is `KIND` or `KIND/NAME`. Write each"
                      + " path as a plan shows it.")
              .example(example(REMOTE + ", ignoreFields: {Deployment/web: [spec.replicas]}"))
              .onChange("The change takes effect immediately.")
              .storedAs(AddonSpec::ignoreFields),
          key(
                  "serverSideApply",
                  Type.BOOLEAN,
                  "If `false`, Helm patches the objects as Helm 3 did. Use this for a chart with"
                      + " unknown fields or duplicate list entries, which server-side apply"
                      + " rejects.")
              .byDefault(true)
              .example(example(REMOTE + ", serverSideApply: false"))
              .onChange("The next upgrade of the add-on uses the new setting.")
              .storedAs(AddonSpec::serverSideApply));

  static final List<Key<AddonSpec>> ADDON =
      Stream.concat(COMMON.stream(), IngressKeys.KEYS.stream()).toList();

  static final Key<ClusterSpec> ADDONS =
      key(
              "addons",
              Type.mapOf("mapping of names to add-ons", Type.DNS_LABEL, Type.mapping(ADDON)),
              "The [add-ons](../tasks/addons.md) to install, in this order. `metrics-server`,"
                  + " `local-storage`, `load-balancer` and `ingress` are built in. Any other add-on"
                  + " needs `chart`, `manifests` or `images`. A name has at most 53 characters.")
          .elsewhereCalled("helm", "charts", "helmreleases", "extensions", "addon")
          .example("addons:\n  metrics-server: {}\n  web: {chart: charts/web}")
          .onChange(
              UPGRADES
                  + " If you delete an add-on from the file, Mainstay removes it after you"
                  + " confirm.")
          .storedAs(spec -> {
            Map<String, Object> addons = new LinkedHashMap<>();
            spec.addons().forEach(addon -> addons.put(addon.name(), Key.write(ADDON, addon)));
            return addons;
          });

  private AddonKeys() {}

  private static String example(String keys) {
    return "addons:\n  web: {" + keys + "}";
  }

  private static String download() {
    return """
    addons:
      web:
        manifests:
          url: https://example.com/web.yaml
          sha256: 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08\
    """;
  }

  private static String privateImage() {
    return "addons:\n  web:\n    images:\n      - {image: \"registry.example.com/web:1.2\", "
        + LOGIN
        + "}";
  }
}
