package dev.mainstay.model;

import java.util.Optional;

/** The add-ons that are part of Mainstay. */
public enum BuiltInAddon implements Worded {
  METRICS_SERVER("kube-system"),
  LOCAL_STORAGE("local-path-storage"),
  LOAD_BALANCER("metallb-system"),
  INGRESS("traefik");

  private final String namespace;

  BuiltInAddon(String namespace) {
    this.namespace = namespace;
  }

  public String namespace() {
    return namespace;
  }

  public static Optional<BuiltInAddon> named(String word) {
    return Worded.find(values(), word);
  }
}
