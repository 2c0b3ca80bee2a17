package dev.mainstay.features.ingress;

import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reports the routes of different namespaces that compete for the same requests. It is pure. */
record RouteHealth(Optional<IngressSpec.Https> https, List<RouteClaim> claims) {
  private static final int MAX_SHOWN = 5;

  List<Problem> problems() {
    List<Problem> problems = new ArrayList<>();
    List<RouteClaim> unreported = new ArrayList<>(claims);
    for (String domain : https.map(IngressSpec.Https::domains).orElse(List.of())) {
      IngressSpec.DomainRules rules = https.orElseThrow().rulesOf(domain);
      Optional<Problem> problem = problem(domain, rules);
      problem.ifPresent(problems::add);
      unreported.removeIf(claim ->
          claim.host().equals(domain) && (problem.isPresent() || !isReached(claim, rules)));
    }
    unreported.stream()
        .filter(claim -> claim.path().isPresent())
        .collect(
            Collectors.groupingBy(claim -> List.of(claim.host(), claim.path(), claim.isSecure())))
        .values()
        .stream()
        .filter(RouteHealth::spanNamespaces)
        .map(RouteHealth::samePath)
        .distinct()
        .sorted(Comparator.comparing(Problem::toString))
        .forEach(problems::add);
    return problems;
  }

  private Optional<Problem> problem(String domain, IngressSpec.DomainRules rules) {
    List<RouteClaim> serving =
        claims.stream().filter(claim -> claim.matches(domain) && isReached(claim, rules)).toList();
    if (rules.namespaces().isEmpty()) {
      return Optional.of(
              Problem.warning(
                  IngressError.ROUTES_COMPETE,
                  domain,
                  "routes of several namespaces serve it: " + shown(serving),
                  "Give each route only its own host names. To reserve or share this domain, set"
                      + " its `namespaces` in the cluster file."))
          .filter(_ -> spanNamespaces(serving));
    }
    List<RouteClaim> foreign =
        serving.stream().filter(claim -> !rules.namespaces().contains(claim.namespace())).toList();
    return Optional.of(
            Problem.warning(
                IngressError.ROUTE_NOT_ALLOWED,
                domain,
                "routes outside of its `namespaces` serve it: " + shown(foreign),
                "Delete those routes, or give them host names that do not match this domain."))
        .filter(_ -> !foreign.isEmpty());
  }

  private static boolean isReached(RouteClaim claim, IngressSpec.DomainRules rules) {
    return claim.isSecure() || !rules.redirects();
  }

  private static Problem samePath(List<RouteClaim> equal) {
    RouteClaim first = equal.getFirst();
    return Problem.warning(
        IngressError.ROUTES_COMPETE,
        first.host().isEmpty() ? "addons.ingress" : first.host(),
        "routes of several namespaces have the path "
            + first.path().filter(path -> !path.isEmpty()).orElse("/")
            + ": "
            + shown(equal),
        "Only one of them gets the requests. Give each route its own host name or path.");
  }

  private static boolean spanNamespaces(List<RouteClaim> some) {
    return some.stream().map(RouteClaim::namespace).distinct().count() > 1;
  }

  private static String shown(List<RouteClaim> some) {
    List<String> routes = some.stream().map(RouteClaim::route).distinct().sorted().toList();
    return String.join(", ", routes.subList(0, Math.min(routes.size(), MAX_SHOWN)))
        + (routes.size() > MAX_SHOWN ? " and " + (routes.size() - MAX_SHOWN) + " more" : "");
  }
}
