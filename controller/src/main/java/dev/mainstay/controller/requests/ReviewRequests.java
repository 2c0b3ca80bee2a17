package dev.mainstay.controller.requests;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.controller.api.CertificateSigningRequest;
import dev.mainstay.controller.api.GoJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The program with which a master's renewal timer reviews the requests for serving certificates. It
 * runs without privileges, because it parses what nodes have written.
 *
 * <p>Standard input has the {@code KEY VALUE} lines of {@code print_requests}. The output has a
 * line {@code NAME NODE OBJECTION} for each request. The objection is empty if it is genuine.
 */
public record ReviewRequests(String input) {
  public static void main(String[] arguments) throws IOException {
    new ReviewRequests(new String(System.in.readAllBytes(), UTF_8))
        .verdicts()
        .forEach(System.out::println);
  }

  public List<String> verdicts() {
    Map<String, String> addresses = new HashMap<>();
    values("node").stream()
        .map(line -> line.split(" ", 2))
        .forEach(words -> addresses.put(words[0], ReportedNames.nameOf(words[1])));
    ServingRules rules =
        new ServingRules(
            addresses,
            Set.copyOf(values("master")),
            values("network"),
            !values("cloud").isEmpty(),
            ReportedNames.parse(String.join("\n", values("reported"))),
            (_, _) -> true);
    List<String> verdicts = new ArrayList<>();
    for (CertificateSigningRequest request :
        GoJson.items(
            GoJson.read(String.join("", values("requests")), JsonNode.class),
            CertificateSigningRequest.class)) {
      String name = request.metadata().name();
      ServingRules.applicant(request)
          // The name becomes an argument of kubectl, and the node a word of a line.
          .filter(node -> (name + " " + node).matches("[A-Za-z0-9][A-Za-z0-9._-]* [a-z0-9.-]+"))
          // An objection quotes the request, which must not add a line.
          .ifPresent(node ->
              verdicts.add(
                  name
                      + " "
                      + node
                      + " "
                      + rules.objection(node, request).replaceAll("[^ -~]", "?")));
    }
    return verdicts;
  }

  private List<String> values(String key) {
    return Stream.of(input.split("\n", -1))
        .filter(line -> line.startsWith(key + " "))
        .map(line -> line.substring(key.length() + 1))
        .toList();
  }
}
