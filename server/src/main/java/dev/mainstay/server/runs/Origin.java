package dev.mainstay.server.runs;

import java.util.List;
import java.util.stream.Stream;

/**
 * Who wants a run, and why.
 *
 * @param authors the users who wrote the change; it need not include {@code requester}
 * @param reason may be empty
 */
public record Origin(String requester, List<String> authors, String reason) {
  public Origin(String requester) {
    this(requester, List.of(), "");
  }

  /** This origin for a run that contains the change of {@code others}. */
  Origin including(List<String> others, String theirReason) {
    return new Origin(
        requester,
        Stream.concat(authors.stream(), others.stream()).distinct().toList(),
        reason.isEmpty() ? theirReason : reason);
  }
}
