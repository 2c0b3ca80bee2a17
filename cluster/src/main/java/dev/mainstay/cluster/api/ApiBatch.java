package dev.mainstay.cluster.api;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.Stdin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Requests as the scripts of this package read them, and the parser of their responses. */
final class ApiBatch {
  private static final Pattern RETRY_AFTER = Pattern.compile("(?m)^--retry-after (\\d{1,9})$");

  private final List<ApiRequest> requests;
  private final String input;

  ApiBatch(List<ApiRequest> requests) {
    this.requests = List.copyOf(requests);
    // The digest of the input is on a command line, and must not allow guessing a secret.
    this.input =
        requests.stream()
            .map(one -> String.join("\t", one.method(), one.path(), one.header(), one.body()))
            .collect(Collectors.joining("\n", UUID.randomUUID() + "\n", "\n"));
  }

  /** The first argument of the script. */
  String digest() {
    return HostFile.sha256(input);
  }

  Stdin input() {
    return Stdin.of(Secret.of(input));
  }

  /**
   * The longest wait that the API server has asked for in {@code output}, and at least a second.
   */
  static Duration retryAfter(String output) {
    return Duration.ofSeconds(
        RETRY_AFTER
            .matcher(output)
            .results()
            .mapToLong(line -> Long.parseLong(line.group(1)))
            .reduce(1, Math::max));
  }

  /** The responses in the order of the requests; empty if {@code output} is truncated. */
  Optional<List<ApiResponse>> responses(String output) {
    List<ApiResponse> responses = new ArrayList<>();
    List<String> body = new ArrayList<>();
    for (String line : output.split("\n", -1)) {
      if (line.startsWith("--") && line.matches("--\\d{3}") && responses.size() < requests.size()) {
        responses.add(
            ApiResponse.of(
                requests.get(responses.size()),
                Integer.parseInt(line.substring(2)),
                String.join("\n", body)));
        body.clear();
      } else {
        body.add(line.startsWith("----") ? line.substring(2) : line);
      }
    }
    return Optional.of(responses).filter(all -> all.size() == requests.size());
  }
}
