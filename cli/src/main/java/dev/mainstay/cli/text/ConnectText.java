package dev.mainstay.cli.text;

import dev.mainstay.endpoint.Change;
import dev.mainstay.endpoint.Endpoint;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.ConnectOperation;
import java.util.ArrayList;
import java.util.List;

/** The lines that {@code connect} prints. */
public final class ConnectText {
  private ConnectText() {}

  public static String opened(ClusterName cluster, ConnectOperation.Connection connection) {
    Endpoint endpoint = connection.endpoint();
    List<String> masters = new ArrayList<>();
    endpoint
        .masters()
        .forEach((node, state) ->
            masters.add(
                node.name()
                    + " is "
                    + state.word()
                    + (endpoint.mode().equals("mixed") ? " " + route(endpoint.mode(node)) : "")));
    return "Cluster %s is available at %s, connected %s: %s. Press Ctrl-C to stop."
        .formatted(
            cluster, connection.address(), route(endpoint.mode()), String.join(", ", masters));
  }

  public static String changed(Change change) {
    NodeName master = change.master();
    String moved =
        change.sessions() == 0 ? "" : "; moved " + Counts.of(change.sessions(), "session");
    return switch (change.state()) {
      case READY -> master + " is ready again";
      case DRAINING ->
          "%s is not ready and gets no new connections (%s)%s"
              .formatted(master, change.why(), moved);
      case DOWN -> "%s does not respond (%s)%s".formatted(master, change.why(), moved);
    };
  }

  private static String route(String mode) {
    return switch (mode) {
      case "ssh" -> "through SSH";
      case "direct" -> "directly";
      default -> "directly and through SSH";
    };
  }
}
