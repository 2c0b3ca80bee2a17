package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;
import static dev.mainstay.model.file.Key.section;

import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.IngressSpec.DomainRules;
import dev.mainstay.model.IngressSpec.Exposure;
import dev.mainstay.model.IngressSpec.Https;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Declares and reads the keys that only the built-in add-on {@code ingress} has. */
record IngressKeys(YamlFile yaml, Fields fields) {
  /** Each domain needs one of the 64 listeners of a Gateway. */
  private static final int MAX_DOMAINS = 50;

  /** lego makes the domain the common name, which has at most 64 characters. */
  private static final Pattern DOMAIN =
      Pattern.compile(
          "(?=.{1,64}$)([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\\.)+[a-z]([a-z0-9-]{0,61}[a-z0-9])?");

  private static final String HTTPS_EXAMPLE = "email: ops@example.com, domains: [shop.example.com]";

  private static final List<Key<Map.Entry<String, DomainRules>>> DOMAIN_KEYS =
      List.of(
          key("name", Type.STRING, "The DNS name.")
              .required()
              .example(domain("name: shop.example.com"))
              .onChange("The new name gets a certificate.")
              .storedAs(Map.Entry::getKey),
          key(
                  "redirect",
                  Type.BOOLEAN,
                  "Whether HTTP requests for this name are [redirected to"
                      + " HTTPS](../tasks/publish.md#the-redirect-to-https).")
              .byDefault(true)
              .example(domain("name: shop.example.com, redirect: false"))
              .onChange("Traefik applies it without a restart. Browsers remember a redirect.")
              .storedAs(domain -> domain.getValue().redirects()),
          key(
                  "namespaces",
                  Type.listOf("list of namespaces", Type.DNS_LABEL),
                  "The only namespaces [whose routes may serve this"
                      + " name](../tasks/publish.md#reserve-a-domain-for-namespaces).")
              .defaultRule("All namespaces.")
              .example(domain("name: shop.example.com, namespaces: [shop]"))
              .onChange(
                  "The API server rejects new and changed routes of other namespaces. `mainstay"
                      + " status` reports existing ones that still serve the name.")
              .storedAs(domain -> domain.getValue().namespaces()));

  private static final List<Key<Https>> HTTPS =
      List.of(
          key(
                  "email",
                  Type.matching("email address", "^[A-Za-z0-9._+-]+@[A-Za-z0-9.-]+$"),
                  "The contact of the ACME account. By setting it, you accept the terms of service"
                      + " of the ACME server. Let's Encrypt rejects addresses at example.com.")
              .required()
              .example(https(""))
              .onChange("An existing account keeps its contact.")
              .storedAs(Https::email),
          key(
                  "domains",
                  Type.listOf(
                      "list of DNS names or mappings",
                      Type.either(Type.STRING, Type.mapping(DOMAIN_KEYS))),
                  "At most "
                      + MAX_DOMAINS
                      + " names, without wildcards. Each gets its own certificate, and redirects"
                      + " HTTP to HTTPS.")
              .required()
              .example(https(""))
              .onChange(
                  "A new name gets a certificate. The Secret of a removed name is kept, but is no"
                      + " longer used or renewed.")
              .storedAs(IngressKeys::storedDomains),
          key(
                  "server",
                  Type.matching("HTTPS URL", "^https://"),
                  "The directory of the ACME server.")
              .byDefault(Https.LETS_ENCRYPT)
              .example(https(", server: \"https://acme.example.com/directory\""))
              .onChange(
                  "Certificates from a staging server are replaced immediately, and others when"
                      + " they are due. A [staging"
                      + " server](../tasks/publish.md#try-the-staging-server) never replaces a"
                      + " valid certificate.")
              .storedAs(https -> https.server().toString()),
          key(
                  "ca",
                  Type.PATH,
                  "A PEM file with the CA certificate that signed the TLS certificate of the ACME"
                      + " server.")
              .defaultRule("The CAs that the operating system of the masters trusts.")
              .example(https(", ca: acme-ca.pem"))
              .notStored());

  static final List<Key<AddonSpec>> KEYS =
      List.of(
          key(
                  "expose",
                  Type.choice(List.of("nodes", "provider")),
                  "Gives `ingress` a [public address](../tasks/publish.md). With `nodes`, the nodes"
                      + " serve ports 80 and 443 themselves. With `provider`, a load balancer at"
                      + " the provider forwards to them.")
              .defaultRule("Only the Service `traefik` exposes the ingress.")
              .example("addons:\n  ingress: {expose: nodes}")
              .onChange(
                  "The old addresses stop serving, so the site is down until DNS has the new ones."
                      + " Only `destroy` deletes a load balancer.")
              .storedAs(addon -> IngressSpec.of(addon).expose().map(Exposure::word)),
          key(
                  "nodeSelector",
                  Type.mapOf("mapping of labels to values", Type.STRING),
                  "With `expose`, only the nodes that have these labels in the cluster file serve"
                      + " the ingress, even if they have a `NoSchedule` taint.")
              .defaultRule("All nodes without taints, or the masters if there are none.")
              .example(
                  """
                  pools:
                    edge: {labels: {ingress: public}}
                  workers:
                    edge1: {address: 192.0.2.31, pool: edge}
                  addons:
                    ingress: {expose: nodes, nodeSelector: {ingress: public}}\
                  """)
              .onChange("Traefik starts on the selected nodes, and stops on the others.")
              .storedAs(addon -> IngressSpec.of(addon).nodeSelector()),
          section(
                  "https",
                  "[Certificates](../tasks/publish.md#turn-on-https) for `ingress`, which the"
                      + " masters order and renew.")
              .example(https(""))
              .containing(addon -> IngressSpec.of(addon).https(), HTTPS));

  private static String https(String more) {
    return "addons:\n  ingress:\n    https: {" + HTTPS_EXAMPLE + more + "}";
  }

  private static String domain(String keys) {
    return "addons:\n  ingress:\n    https:\n      email: ops@example.com\n      domains: [{"
        + keys
        + "}]";
  }

  private static List<Object> storedDomains(Https https) {
    return https.domains().stream()
        .<Object>map(name ->
            https.rules().containsKey(name)
                ? Key.write(DOMAIN_KEYS, Map.entry(name, https.rulesOf(name)))
                : name)
        .toList();
  }

  IngressSpec read(Section entries) {
    IngressSpec ingress =
        new IngressSpec(
            entries.choice("expose", Exposure.values()),
            entries.named("nodeSelector", (_, value) -> yaml.text(value).orElse("")),
            entries.get("https").flatMap(value -> https(value, entries.section("https"))));
    if (entries.has("nodeSelector") && !entries.has("expose")) {
      entries.error(
          ClusterFileError.ADDON_KEY_MISPLACED,
          "nodeSelector",
          "this key needs `expose`",
          "Set `expose`, or move the key into `values`.");
    }
    return ingress;
  }

  /** Reports an error if the public addresses would reach no node. */
  static void checkNodes(ClusterSpec spec, YamlFile yaml, Section top) {
    IngressSpec ingress = IngressSpec.of(spec);
    List<NodeSpec> serving = ingress.servingAmong(spec.nodes());
    Optional<Value> addon =
        top.get("addons")
            .flatMap(addons -> yaml.entry(addons, "ingress"))
            .or(() -> top.get("addons"));
    if (ingress.expose().isPresent() && serving.isEmpty()) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          addon.orElseThrow(),
          "no node has the labels of `nodeSelector` in the cluster file",
          "Add them to the `labels` of a node, a group or a pool without a `NoExecute` taint.");
    } else if (ingress.isExposedBy(Exposure.PROVIDER)
        && serving.stream().noneMatch(node -> NodeGroups.isInGroup(spec, node.name()))) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          addon.orElseThrow(),
          "a load balancer forwards only to servers that Mainstay creates, but none of them serves"
              + " the ingress",
          "Add a `provider` and a group of nodes with a count, or use `expose: nodes`.");
    } else if (ingress.expose().isPresent() && !outlastsScaling(spec, ingress)) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          addon.orElseThrow(),
          "autopilot could remove every node at which clients reach the ingress",
          ingress.isExposedBy(Exposure.NODES)
              ? "Serve the ingress from a group with a fixed count, or use `expose: provider`."
              : "Serve the ingress from a group whose `count.min` is at least 1.");
    }
  }

  private static boolean outlastsScaling(ClusterSpec spec, IngressSpec ingress) {
    List<NodeSpec> grown =
        Stream.concat(
                spec.nodes().stream(), NodeGroups.scaled(spec).stream().map(NodeGroup::template))
            .toList();
    return spec.nodes().stream()
        .filter(node -> ingress.isServedBy(node, grown))
        .anyMatch(node ->
            ingress.isExposedBy(Exposure.PROVIDER) || !NodeGroups.isScaled(spec, node.name()));
  }

  private Optional<Https> https(Value mapping, Section https) {
    Optional<String> email =
        https.required(mapping, "email", "NAME@YOUR-DOMAIN").flatMap(_ -> https.text("email"));
    Map<String, DomainRules> domains =
        https
            .required(mapping, "domains", "[shop.example.com]")
            .map(this::domains)
            .orElse(Map.of());
    URI server =
        https
            .get("server")
            .flatMap(value -> fields.url(value, "https", Https.LETS_ENCRYPT))
            .orElse(URI.create(Https.LETS_ENCRYPT));
    Optional<Path> ca = https.get("ca").flatMap(fields::file);
    return email.map(
        contact -> new Https(contact, List.copyOf(domains.keySet()), server, ca, domains));
  }

  private Map<String, DomainRules> domains(Value list) {
    List<Value> items = fields.oneOrMore(list);
    if (items.isEmpty() || items.size() > MAX_DOMAINS) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          list,
          "must have between 1 and " + MAX_DOMAINS + " names",
          "For more names, install cert-manager.");
    }
    Map<String, DomainRules> domains = new LinkedHashMap<>();
    for (Value item : items) {
      Section entries = Section.shorthand(yaml, "name", item, DOMAIN_KEYS);
      DomainRules rules =
          new DomainRules(
              entries.bool("redirect").orElse(true),
              entries.get("namespaces").map(this::namespaces).orElse(List.of()));
      Optional<String> name =
          entries.required(item, "name", "shop.example.com").flatMap(this::name);
      if (name.isPresent() && !domains.computeIfAbsent(name.get(), _ -> rules).equals(rules)) {
        yaml.error(
            ClusterFileError.INVALID_VALUE,
            item,
            name.get() + " is listed twice with different settings",
            "Remove one of the two entries.");
      }
    }
    return domains;
  }

  private List<String> namespaces(Value list) {
    List<Value> items = fields.oneOrMore(list);
    List<String> names = items.stream().flatMap(item -> yaml.text(item).stream()).toList();
    if (items.isEmpty() || !names.stream().allMatch(Type.DNS_LABEL::accepts)) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          list,
          "must list the names of namespaces",
          "Write a list such as [shop]. To allow all namespaces, remove the key.");
    }
    return names;
  }

  private Optional<String> name(Value item) {
    Optional<String> name =
        yaml.text(item).map(text -> text.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""));
    if (name.isPresent() && !DOMAIN.matcher(name.get()).matches()) {
      yaml.error(
          ClusterFileError.INVALID_NAME,
          item,
          "\""
              + name.get()
              + "\" is not a DNS name"
              + (name.get().length() > 64 ? " of at most 64 characters" : ""),
          name.get().startsWith("*")
              ? "A wildcard needs a DNS challenge. List each name, or install cert-manager."
              : "Write a name such as shop.example.com, without a scheme or a port. Write other"
                  + " letters than ASCII in Punycode.");
      return Optional.empty();
    }
    return name;
  }
}
