package dev.mainstay.model;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The add-ons that are part of Mainstay. */
public enum BuiltInAddon {
  METRICS_SERVER("kube-system"),
  LOCAL_STORAGE("local-path-storage"),
  LOAD_BALANCER("metallb-system"),
  INGRESS("traefik");

  private final String namespace;

  BuiltInAddon(String namespace) {
    this.namespace = namespace;
  }

  /** Its name in the cluster file, such as {@code local-storage}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public String namespace() {
    return namespace;
  }

  public static Optional<BuiltInAddon> named(String word) {
    return Stream.of(values()).filter(addon -> addon.word().equals(word)).findFirst();
  }
}
