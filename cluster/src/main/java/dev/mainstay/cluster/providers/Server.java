package dev.mainstay.cluster.providers;

import java.util.Map;

/**
 * A server as its provider reports it. A text that is not known is empty.
 *
 * @param address the one at which other nodes reach it
 * @param sshAddress the one at which Mainstay reaches it, if that differs
 * @param state {@code running}, {@code off}, or any other word
 */
public record Server(
    String id,
    String name,
    Map<String, String> labels,
    String type,
    String location,
    String address,
    String sshAddress,
    String state) {
  public Server {
    labels = Map.copyOf(labels);
  }

  public String label(String key) {
    return labels.getOrDefault(key, "");
  }

  public boolean hasState(String word) {
    return state.equals(word);
  }
}
