package dev.mainstay.features.servers.providers;

import java.util.Map;
import java.util.Objects;

/**
 * A server as its provider reports it. A text that is not known is empty.
 *
 * @param address the one at which other nodes reach it
 * @param sshAddress the one at which Mainstay reaches it, if that differs
 * @param state {@code running}, {@code off}, or any other word
 * @param providerId the {@code spec.providerID} that the provider's cloud controller manager
 *     expects
 */
public record Server(
    String id,
    String name,
    Map<String, String> labels,
    String type,
    String location,
    String address,
    String sshAddress,
    String state,
    String providerId) {
  public Server {
    labels = Map.copyOf(labels);
    // Release 0.2.0 has stored servers without this field.
    providerId = Objects.requireNonNullElse(providerId, "");
  }

  public Server withLabels(Map<String, String> others) {
    return new Server(id, name, others, type, location, address, sshAddress, state, providerId);
  }

  public String label(String key) {
    return labels.getOrDefault(key, "");
  }

  public boolean hasState(String word) {
    return state.equals(word);
  }
}
