package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;
import static dev.mainstay.model.file.Key.section;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.ComponentSettings.ContainerdSettings;
import dev.mainstay.model.RegistrySpec;
import dev.mainstay.model.RuntimeSpec;
import dev.mainstay.model.UpstreamSpec;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Declares {@code containerd}. */
final class ContainerdKeys {
  // a registry becomes a directory name on the host, and its mirrors are written to a file there
  static final Pattern REGISTRY =
      Pattern.compile("_default|[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?(:[0-9]{1,5})?");
  static final Pattern MIRROR = Pattern.compile("https?://[^\\s\"\\\\]+");

  private static final Type REGISTRY_NAME = Type.matching("registry", "^(" + REGISTRY + ")$");
  private static final String NEXT_PULL = "The next pull uses the new setting.";
  private static final String LOGIN = registry("username: ci, password: {env: REGISTRY_PASSWORD}");
  private static final String CLIENT =
      registry("clientCert: client.pem, clientKey: {file: client.key}");

  private static final List<Key<ComponentSettings.Proxy>> PROXY =
      List.of(
          key(
                  "url",
                  Type.matching("HTTP, HTTPS or SOCKS5 URL", "^(https?|socks5h?)://"),
                  "The URL of the proxy. It may contain credentials, as in"
                      + " `http://USER:PASSWORD@proxy.example.com:3128`. On the hosts, only root"
                      + " can read these credentials.")
              .required()
              .storedAs(proxy -> ClusterFileText.withoutCredentials(proxy.url())),
          key(
                  "except",
                  Type.listOf("list of hosts, domains and networks", Type.STRING),
                  "Destinations that bypass the proxy. List every mirror that the proxy cannot"
                      + " reach. The cluster's own names and networks always bypass the proxy.")
              .storedAs(ComponentSettings.Proxy::except));

  static final List<Key<RegistrySpec>> REGISTRY_ACCESS =
      List.of(
          key("ca", Type.PATH, "A PEM file with the CA certificates to trust for this server.")
              .example(registry("ca: ca.pem"))
              .onChange(NEXT_PULL)
              .storedAs(
                  registry -> registry.ca().map(path -> StoredFiles.name("registries", path))),
          key("username", Type.STRING, "The user name. You must also set `password`.")
              .example(LOGIN)
              .storedAs(registry -> registry.login().map(UpstreamSpec.Login::username)),
          key(
                  "password",
                  DeliveryKeys.SECRET,
                  "The password or access token. Specify the value directly, or use `{env: NAME}`"
                      + " or `{file: PATH}`.")
              .example(LOGIN)
              .storedAs(registry ->
                  registry
                      .login()
                      .map(login -> StoredFiles.secret("registries", login.password()))),
          key(
                  "clientCert",
                  Type.PATH,
                  "A PEM file with the client certificate. You must also set `clientKey`.")
              .example(CLIENT)
              .onChange(NEXT_PULL)
              .storedAs(registry ->
                  registry
                      .client()
                      .map(client -> StoredFiles.name("registries", client.certificate()))),
          key(
                  "clientKey",
                  DeliveryKeys.SECRET,
                  "The private key of the client certificate in PEM format, as `{file: PATH}` or"
                      + " `{env: NAME}`.")
              .example(CLIENT)
              .onChange(NEXT_PULL)
              .storedAs(registry ->
                  registry.client().map(client -> StoredFiles.secret("registries", client.key()))),
          key(
                  "plainHTTP",
                  Type.BOOLEAN,
                  "If `true`, containerd connects to the registry without TLS. For a mirror, use an"
                      + " `http://` URL instead.")
              .byDefault(false)
              .example(registry("plainHTTP: true"))
              .onChange(NEXT_PULL)
              .storedAs(RegistrySpec::isPlainHttp));

  static final List<Key<RuntimeSpec>> RUNTIME =
      List.of(
          key(
                  "binary",
                  Type.matching("absolute path", "^(/[\\w.+@-]+)+$"),
                  "The path of an OCI runtime on the host, such as crun. It replaces runc for this"
                      + " runtime.")
              .example("containerd:\n  runtimes:\n    crun: {binary: /usr/bin/crun}")
              .storedAs(RuntimeSpec::binary),
          key(
                  "type",
                  Type.matching("name of a containerd shim", "^[a-z0-9-]+(\\.[a-z0-9-]+)+$"),
                  "The containerd shim, for a runtime that has its own, such as gVisor or Kata"
                      + " Containers.")
              .byDefault(RuntimeSpec.RUNC_SHIM)
              .example("containerd:\n  runtimes:\n    gvisor: {type: io.containerd.runsc.v1}")
              .storedAs(RuntimeSpec::type));

  static final List<Key<ContainerdSettings>> SETTINGS =
      List.of(
          key(
                  "registryMirrors",
                  Type.mapOf(
                      "mapping of registry hosts to lists of URLs",
                      REGISTRY_NAME,
                      Type.listOf("list of URLs", Type.matching("URL", "^" + MIRROR + "$"))),
                  "The mirror URLs for each registry. Mirrors that you list under the key"
                      + " `_default` apply to every registry that has no mirrors of its own. For a"
                      + " mirror's CA or login, add its host to `registries`.")
              .example("containerd:\n  registryMirrors: {docker.io: [https://mirror.example.com]}")
              .onChange(NEXT_PULL)
              .storedAs(settings -> withoutCredentials(settings.registryMirrors())),
          section(
                  "proxy",
                  "The proxy through which containerd reaches registries. Proxy environment"
                      + " variables on the hosts are ignored.")
              .example(
                  "containerd:\n"
                      + "  proxy: {url: \"http://proxy.example.com:3128\", except:"
                      + " [mirror.example.com]}")
              .containing(ContainerdSettings::proxy, PROXY),
          key(
                  "registries",
                  Type.mapOf(
                      "mapping of hosts to settings", REGISTRY_NAME, Type.mapping(REGISTRY_ACCESS)),
                  "How to connect to [private registries and mirrors](../tasks/registries.md). Each"
                      + " key is a host, with its port if image names or the mirror's URL have"
                      + " one.")
              .example(LOGIN)
              .storedAs(settings -> Key.writeEach(REGISTRY_ACCESS, settings.registries())),
          key(
                  "runtimes",
                  Type.mapOf("mapping of names to runtimes", Type.DNS_LABEL, Type.mapping(RUNTIME)),
                  "[Additional container runtimes](../tasks/runtimes.md). Each gets a RuntimeClass"
                      + " with the same name. Mainstay does not install their programs.")
              .example("containerd:\n  runtimes:\n    crun: {binary: /usr/bin/crun}")
              .storedAs(settings -> Key.writeEach(RUNTIME, settings.runtimes())));

  static final String RESTART = "containerd restarts, node by node. Pods keep running.";

  static final Key<ClusterSpec> CONTAINERD =
      key(
              "containerd",
              Type.mapping(SETTINGS),
              """
              Settings of containerd on all nodes: registries, mirrors, a proxy and runtimes.

              Mainstay stores a copy of the cluster file in the cluster, but leaves out any credentials in mirror and proxy URLs. If you recreate the cluster file from that copy with `mainstay init --from-cluster`, add the credentials again.\
              """)
          .onChange(RESTART)
          .storedAs(spec -> Key.write(SETTINGS, spec.settings().containerd()));

  private ContainerdKeys() {}

  private static String registry(String keys) {
    return "containerd:\n  registries:\n    registry.example.com: {" + keys + "}";
  }

  private static Map<String, List<String>> withoutCredentials(Map<String, List<String>> mirrors) {
    Map<String, List<String>> stored = new TreeMap<>(mirrors);
    stored.replaceAll((_, urls) -> urls.stream().map(ClusterFileText::withoutCredentials).toList());
    return stored;
  }
}
