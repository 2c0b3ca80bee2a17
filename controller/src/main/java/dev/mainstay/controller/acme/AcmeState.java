package dev.mainstay.controller.acme;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.mainstay.controller.api.Json;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/**
 * What the agents of all masters share, and what the status reports. Times are in seconds since
 * 1970.
 *
 * @param account the {@link AcmeSettings#account} that the failures belong to
 * @param busyUntil until then, one master answers challenges, and the others must wait
 * @param checked when an agent has last finished its checks
 */
public record AcmeState(
    String account, long busyUntil, long checked, Map<String, DomainState> domains) {
  public static final String PATH = "/api/v1/namespaces/traefik/configmaps/acme-state";
  static final String KEY = "state";
  public static final AcmeState NONE = new AcmeState("", 0, 0, Map.of());

  public AcmeState {
    account = requireNonNullElse(account, "");
    domains = Collections.unmodifiableMap(new TreeMap<>(requireNonNullElse(domains, Map.of())));
  }

  /** {@link #NONE} if someone has damaged the ConfigMap. */
  public static AcmeState of(JsonNode configMap) {
    try {
      return Json.read(configMap.path("data").path(KEY).asString(""), AcmeState.class);
    } catch (IllegalArgumentException damaged) {
      return NONE;
    }
  }

  AcmeState busyUntil(long time) {
    return new AcmeState(account, time, checked, domains);
  }

  AcmeState with(String domain, UnaryOperator<DomainState> change) {
    Map<String, DomainState> all = new HashMap<>(domains);
    all.put(domain, change.apply(requireNonNull(domains.get(domain))));
    return new AcmeState(account, busyUntil, checked, all);
  }
}
