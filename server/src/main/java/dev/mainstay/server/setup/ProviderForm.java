package dev.mainstay.server.setup;

import dev.mainstay.features.servers.ProviderTypes;
import dev.mainstay.operations.servers.ProviderTemplate;
import dev.mainstay.server.clusters.FileSet;
import dev.mainstay.server.clusters.Secrets;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.http.Input;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.ssh.GeneratedKey;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The guide for a cluster whose servers Mainstay creates. It needs no addresses and no host keys,
 * so it has one step.
 */
record ProviderForm(ProviderTemplate template, Map<String, String> secrets) {
  private static final String CA = "provider-ca.pem";

  static ProviderForm of(Input input) {
    String provider = input.text("provider");
    Map<String, String> settings = new TreeMap<>();
    for (String line :
        input.verbatim("settings").lines().filter(line -> !line.isBlank()).toList()) {
      String[] parts = line.split("=", 2);
      if (parts.length != 2 || parts[0].strip().equals("token")) {
        throw Rejected.invalid(
            "a setting is not valid",
            "Enter one KEY=VALUE on each line. The token has its own field.");
      }
      settings.put(parts[0].strip(), parts[1].strip());
    }
    Map<String, String> secrets =
        new TreeMap<>(Map.of(Secrets.SSH_KEY, GeneratedKey.create().privateKey()));
    Optional.ofNullable(ProviderTypes.named(provider).defaults().get("token"))
        .ifPresent(reference ->
            secrets.put(
                Secrets.ofVariable(reference.replaceAll("\\{env: |}", "")), input.text("token")));
    if (!input.verbatim("ca").isBlank()) {
      settings.put("ca", CA);
      secrets.put(Secrets.ofFile(CA), input.verbatim("ca"));
    }
    return new ProviderForm(
        new ProviderTemplate(
            input.text("name"),
            provider,
            settings,
            count(input, "masters"),
            count(input, "workers")),
        secrets);
  }

  private static int count(Input input, String field) {
    return Math.clamp(input.number(field).orElse(0L), -1, Integer.MAX_VALUE);
  }

  FileSet draft() {
    return FileSet.EMPTY.withClusterFile(template.draft());
  }

  /** Asks the provider which types are on sale. */
  FileSet complete(Workspaces workspaces) throws InterruptedException {
    try (Workspace workspace = workspaces.openDraft(draft(), secrets)) {
      return FileSet.EMPTY.withClusterFile(template.complete(workspace.cluster().spec()));
    }
  }

  @Override
  public String toString() {
    return template.name();
  }
}
