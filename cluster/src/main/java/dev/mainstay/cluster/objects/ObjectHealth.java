package dev.mainstay.cluster.objects;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the objects of one group with a snapshot. A pure function. */
public final class ObjectHealth {
  private ObjectHealth() {}

  /** The reads that a snapshot must include for {@code group}. */
  public static Stream<ApiRequest> reads(ObjectGroup group) {
    return Stream.concat(
        group.declared().stream().map(LiveObject::read), group.evidence().stream());
  }

  /**
   * The owner of an adopted cluster may have configured it in other ways, so only losses count
   * there.
   */
  static List<Defect> defects(ObjectGroup group, ClusterSpec spec, ClusterFacts facts) {
    ApiResponses live = facts.api().map(ClusterApi::objects).orElse(ApiResponses.NONE);
    if (live.byRequest().isEmpty()) {
      return List.of();
    }
    return group.required(spec, facts, live).stream()
        .flatMap(wanted -> Defect.of(wanted, live.to(LiveObject.read(wanted))).stream())
        .filter(defect -> !facts.isAdopted(spec) || defect.isLost())
        .toList();
  }

  /** One error for each kind of harm, and a warning if an object could not be read. */
  public static List<Problem> problems(ObjectGroup group, ClusterSpec spec, ClusterFacts facts) {
    List<Problem> problems = new ArrayList<>();
    defects(group, spec, facts).stream()
        .collect(
            Collectors.groupingBy(
                defect -> group.harm(defect.wanted()), LinkedHashMap::new, Collectors.toList()))
        .forEach((harm, defects) ->
            problems.add(
                Problem.error(
                    ObjectError.OBJECT_DAMAGED,
                    group.name(),
                    describe(defects) + ", so " + harm,
                    ClusterHealth.REPAIR)));
    unknown(group, facts).ifPresent(problems::add);
    return problems;
  }

  /** A warning if the snapshot has tried to read an object, and has failed. */
  public static Optional<Problem> unknown(ObjectGroup group, ClusterFacts facts) {
    ApiResponses live = facts.api().map(ClusterApi::objects).orElse(ApiResponses.NONE);
    return group.declared().stream()
        .filter(object -> {
          ApiResponse response = live.byRequest().get(LiveObject.read(object));
          return response != null && !response.isSuccess() && !response.isNotFound();
        })
        .findFirst()
        .map(object -> Queries.unchecked(group.name(), "the " + object));
  }

  /** Names the missing objects together. */
  static String describe(List<Defect> defects) {
    List<String> missing =
        defects.stream()
            .filter(defect -> defect.kind() == Defect.Kind.MISSING)
            .map(defect -> "the " + defect.wanted())
            .toList();
    List<String> phrases = new ArrayList<>();
    if (missing.size() > 1) {
      phrases.add(
          String.join(", ", missing.subList(0, missing.size() - 1))
              + " and "
              + missing.getLast()
              + " are missing");
    }
    defects.stream()
        .filter(defect -> missing.size() == 1 || defect.kind() != Defect.Kind.MISSING)
        .forEach(defect -> phrases.add(defect.toString()));
    return String.join("; ", phrases);
  }
}
