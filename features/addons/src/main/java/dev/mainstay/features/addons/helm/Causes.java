package dev.mainstay.features.addons.helm;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Pod;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Explains why the objects of a release are not ready, from its pods and from warning events. */
final class Causes {
  private static final int MAX_CAUSES = 3;
  private static final Set<String> STARTING = Set.of("", "ContainerCreating", "PodInitializing");

  private final Set<String> owners = new HashSet<>();
  private final List<KubeObject> pods;
  private final List<KubeObject> events;

  private Causes(Collection<KubeObject> objects, List<KubeObject> podsAndEvents) {
    objects.forEach(
        object -> owners.add(key(object.id().kind(), object.id().namespace(), object.id().name())));
    this.pods = podsAndEvents.stream().filter(object -> object.tree().has("spec")).toList();
    this.events =
        podsAndEvents.stream()
            .filter(object -> object.tree().has("involvedObject"))
            .sorted(Comparator.comparing(Causes::time).reversed())
            .toList();
  }

  /** One line for each of the first few causes, newest pods first. Empty if none is visible. */
  static List<String> of(Collection<KubeObject> objects, List<KubeObject> podsAndEvents) {
    Causes causes = new Causes(objects, podsAndEvents);
    List<String> ofPods = causes.ofPods().limit(MAX_CAUSES).toList();
    return ofPods.isEmpty() ? causes.ofOtherObjects().limit(MAX_CAUSES).toList() : ofPods;
  }

  private Stream<String> ofPods() {
    return pods.stream()
        .filter(pod ->
            belongs("Pod", pod.id().namespace(), pod.id().name())
                || pod.tree()
                    .at("/metadata/ownerReferences")
                    .valueStream()
                    .anyMatch(owner ->
                        belongs(text(owner, "kind"), pod.id().namespace(), text(owner, "name"))))
        .filter(pod -> !Fields.isTerminating(pod.tree()) && !isReady(pod.tree()))
        .sorted(
            Comparator.comparing(
                    (KubeObject pod) -> text(pod.tree().path("metadata"), "creationTimestamp"))
                .reversed())
        .map(pod ->
            printable("pod " + pod.id().namespace() + "/" + pod.id().name() + ": " + why(pod)));
  }

  /** For example, a quota that rejects the pods of a ReplicaSet, or a claim that gets no volume. */
  private Stream<String> ofOtherObjects() {
    return events.stream()
        .flatMap(event -> {
          JsonNode subject = event.tree().path("involvedObject");
          return belongs(text(subject, "kind"), text(subject, "namespace"), text(subject, "name"))
              ? Stream.of(
                  printable(
                      "%s %s/%s: %s"
                          .formatted(
                              text(subject, "kind"),
                              text(subject, "namespace"),
                              text(subject, "name"),
                              reason(event.tree()))))
              : Stream.empty();
        })
        .distinct();
  }

  private boolean belongs(String kind, String namespace, String name) {
    // a Deployment names each of its ReplicaSets after itself and a hash
    return owners.contains(key(kind, namespace, name))
        || (kind.equals("ReplicaSet")
            && owners.contains(key("Deployment", namespace, name.replaceFirst("-[^-]+$", ""))));
  }

  private String why(KubeObject pod) {
    JsonNode status = pod.tree().path("status");
    JsonNode scheduled = Fields.condition(pod.tree(), "PodScheduled");
    return Stream.concat(
            status.path("initContainerStatuses").valueStream(),
            status.path("containerStatuses").valueStream())
        .flatMap(container ->
            failure(container)
                .map(why -> "container " + text(container, "name") + " " + why)
                .stream())
        .findFirst()
        .or(() ->
            Optional.of(scheduled)
                .filter(one -> text(one, "status").equals("False"))
                .map(Causes::reason))
        .or(() ->
            events.stream()
                .filter(event ->
                    text(event.tree().path("involvedObject"), "uid")
                        .equals(text(pod.tree().path("metadata"), "uid")))
                .findFirst()
                .map(event -> reason(event.tree())))
        .orElse("is " + text(status, "phase") + " and not ready");
  }

  private static Optional<String> failure(JsonNode container) {
    JsonNode waiting = container.at("/state/waiting");
    JsonNode exit =
        container.at(
            text(waiting, "reason").equals("CrashLoopBackOff")
                ? "/lastState/terminated"
                : "/state/terminated");
    if (exit.path("exitCode").asInt(0) != 0 || text(waiting, "reason").equals("CrashLoopBackOff")) {
      return Optional.of(
          "exited with status "
              + exit.path("exitCode").asInt(0)
              + " ("
              + text(exit, "reason")
              + lastLine(text(exit, "message"))
              + ")");
    }
    return STARTING.contains(text(waiting, "reason"))
        ? Optional.empty()
        : Optional.of("cannot start: " + reason(waiting));
  }

  /** A termination message may be the whole end of the container's log. */
  private static String lastLine(String message) {
    return message.strip().lines().reduce((_, later) -> later).map(line -> ": " + line).orElse("");
  }

  private static boolean isReady(JsonNode pod) {
    return Fields.text(pod, "/status/phase").equals("Succeeded")
        || GoJson.read(pod, Pod.class).isReady();
  }

  private static String reason(JsonNode node) {
    String message = text(node, "message").strip();
    return text(node, "reason") + (message.isEmpty() ? "" : ": " + message);
  }

  private static String time(KubeObject event) {
    return text(event.tree(), "lastTimestamp") + text(event.tree(), "eventTime");
  }

  private static String key(String kind, String namespace, String name) {
    return kind + " " + namespace + "/" + name;
  }

  private static String text(JsonNode node, String field) {
    return node.path(field).asString("");
  }

  private static String printable(String line) {
    return line.replaceAll("\\p{Cc}+", " ");
  }
}
