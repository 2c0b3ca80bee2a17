package dev.mainstay.server.http;

import dev.mainstay.server.FormClient;
import java.util.Map;
import java.util.Optional;

/** Calls handlers without HTTP. */
public final class Calls {
  private Calls() {}

  /** A request about the cluster demo. {@code fields} alternates names and values. */
  public static Call of(String user, Role role, long number, String... fields) {
    return new Call(
        Optional.of(new Caller(user, Map.of(Caller.ALL, role))),
        Optional.empty(),
        "",
        "",
        Map.of("cluster", "demo", "number", String.valueOf(number)),
        Input.ofForm(FormClient.encoded(fields)),
        Map.of());
  }
}
