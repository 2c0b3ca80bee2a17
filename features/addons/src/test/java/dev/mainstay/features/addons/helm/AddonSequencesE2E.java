package dev.mainstay.features.addons.helm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.features.addons.objects.FieldChange;
import dev.mainstay.features.addons.releases.ReleaseName;
import dev.mainstay.model.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeded sequences of changes to add-ons and to their objects. Each step ends with an apply. */
final class AddonSequencesE2E extends AddonsOnApiServer {
  private static final List<String> NAMES = List.of("plain", "chart", "patched");
  private static final String FIELDS = "a: {type: string}, b: {type: string}, c: {type: string}";

  /**
   * The manifest of each object in the cluster file. Its name starts with the name of its add-on.
   */
  private final Map<String, String> manifests = new TreeMap<>();

  private final List<String> history = new ArrayList<>();
  private final Random random = new Random(0);
  private boolean hasSharedCrd;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void everyApplyDoesExactlyWhatItsPlanShows(long seed) throws Exception {
    runSteps(seed, 8);
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(longs = {4, 5, 6, 7})
  void theSameHoldsForLongSequences(long seed) throws Exception {
    runSteps(seed, 50);
  }

  private void runSteps(long seed, int steps) throws Exception {
    random.setSeed(seed * 0x9e3779b97f4a7c15L);
    write("foreign.yaml", crd("Foreign", FIELDS));
    createCrd("foreign.yaml");
    toggleSharedCrd();
    for (int step = 0; step < steps; step++) {
      for (int events = 1 + random.nextInt(3); events > 0; events--) {
        history.add(event(pick(NAMES)));
      }
      try {
        applyAndCheck();
      } catch (AssertionError | Failure failed) {
        throw new AssertionError(
            "seed %d, step %d, after %s".formatted(seed, step, history), failed);
      }
      history.add("apply");
    }
  }

  private void applyAndCheck() throws InterruptedException {
    Map<ObjectId, KubeObject> untouchable = snapshot();
    untouchable
        .values()
        .removeIf(object ->
            !object.id().kind().equals("PersistentVolumeClaim")
                && !object.id().name().matches("(foreign|shared)s.*")
                && !(object.label("foreign").equals("true")
                    && ReleaseName.ownerOf(object).isEmpty()
                    && !manifests.containsKey(object.id().name())));
    apply();
    Map<ObjectId, KubeObject> after = snapshot();
    assertThat(after).containsAllEntriesOf(untouchable);
    for (KubeObject wanted : Manifests.parse(String.join("", manifests.values()), "default")) {
      assertThat(after).containsKey(wanted.id());
      assertThat(
              FieldChange.between(
                  wanted.tree(), Objects.requireNonNull(after.get(wanted.id())).tree()))
          .as("the differences of %s from its manifest", wanted)
          .noneMatch(change -> change.path().matches("(data|spec)\\.[abc]|.*env\\[[abc]].*"));
    }
  }

  private String event(String addon) throws Exception {
    Map<ObjectId, KubeObject> live = snapshot();
    List<ObjectId> existing =
        live.keySet().stream()
            .filter(id -> id.name().startsWith(addon + "-") && manifests.containsKey(id.name()))
            .sorted(Comparator.comparing(ObjectId::name))
            .toList();
    int choice = random.nextInt(12);
    if (existing.isEmpty() || choice < 4) {
      return edit(addon, live);
    }
    ObjectId id = pick(existing);
    String object = id.kind() + " " + id.name();
    return switch (choice) {
      case 4 -> {
        addons.remove(addon);
        manifests.keySet().removeIf(name -> name.startsWith(addon));
        yield "remove " + addon;
      }
      case 5 -> byHand("kubectl delete " + object);
      case 6 -> {
        deleteCrd(addon + "s");
        yield "delete the CRD of " + addon;
      }
      case 7 -> toggleSharedCrd();
      case 8 -> {
        manifests.remove(id.name());
        save(addon);
        yield byHand(
            "kubectl patch "
                + object
                + " --type merge -p 'metadata: {annotations: null, labels: {foreign: \"true\"}}'");
      }
      default ->
          byHand(
              "kubectl patch %s --field-manager %s --type merge -p '%s'"
                  .formatted(
                      object,
                      id.kind().equals("Deployment")
                          ? pick(List.of("kubectl-edit", "autoscaler"))
                          : "kubectl-edit",
                      switch (id.kind()) {
                        case "Deployment" -> "spec: {replicas: 7}";
                        case "ConfigMap", "Secret" -> "data: {a: ZWRpdGVk, extra: ZWRpdGVk}";
                        case "PersistentVolumeClaim" -> "metadata: {labels: {extra: x}}";
                        default -> "spec: {a: edited}";
                      }));
    };
  }

  /** Adds, changes and drops objects. Some of the new manifests are first applied with kubectl. */
  private String edit(String addon, Map<ObjectId, KubeObject> live) throws Exception {
    for (String kind :
        List.of(
            "ConfigMap",
            "Secret",
            "Deployment",
            "PersistentVolumeClaim",
            "Shared",
            ownKind(addon))) {
      String name = addon + "-" + kind.toLowerCase(Locale.ROOT) + random.nextInt(2);
      Optional<KubeObject> found =
          live.values().stream().filter(object -> object.id().name().equals(name)).findFirst();
      if (found.filter(object -> ReleaseName.ownerOf(object).isEmpty()).isPresent()) {
        continue;
      }
      if (random.nextInt(4) == 0) {
        manifests.remove(name);
      } else {
        manifests.put(name, manifest(kind, name));
        if (addon.equals("plain")
            && found.isEmpty()
            && kind.matches("ConfigMap|Secret|Deployment")
            && random.nextBoolean()) {
          write(name, manifests.get(name));
          history.add(
              byHand(
                  "kubectl apply --validate=false --server-side="
                      + random.nextBoolean()
                      + " -f "
                      + name));
        }
      }
    }
    save(addon);
    return "edit " + addon;
  }

  private String manifest(String kind, String name) {
    String entries =
        Stream.of("a", "b", "c")
            .filter(key -> key.equals("a") || random.nextBoolean())
            .map(key ->
                (kind.equals("Deployment") ? "{name: %s, value: v%d}" : "%s: v%d")
                    .formatted(key, random.nextInt(2)))
            .collect(Collectors.joining(", "));
    return "---\n{kind: "
        + kind
        + ", metadata: {name: "
        + name
        + "}, apiVersion: "
        + switch (kind) {
          case "ConfigMap" -> "v1, data: {" + entries + "}";
          case "Secret" -> "v1, stringData: {" + entries + "}";
          case "PersistentVolumeClaim" ->
              "v1, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}";
          case "Deployment" ->
              "apps/v1, spec: {replicas: %d, selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: c, env: [%s]}]}}}"
                  .formatted(random.nextInt(2), entries);
          default -> "example.test/v1, spec: {" + entries + "}";
        }
        + "}\n";
  }

  private void save(String addon) throws IOException {
    manifests.keySet().removeIf(name -> !hasSharedCrd && name.startsWith(addon + "-shared"));
    writeChart(
        addon,
        manifests.keySet().stream()
            .filter(name -> name.startsWith(addon))
            .map(manifests::get)
            .collect(Collectors.joining("", configMap(addon, ""), "")));
    boolean isPlain = addon.equals("plain");
    write(
        addon + "/crds/all.yaml",
        crd(ownKind(addon), FIELDS + (random.nextInt(4) == 0 ? ", d: {type: string}" : ""))
            + (isPlain ? "" : crd("Foreign", "a: {type: string}")));
    addons.put(
        addon,
        isPlain
            ? "manifests: [plain/crds, plain/templates]"
            : "chart: " + addon + ", serverSideApply: " + addon.equals("chart"));
  }

  /** No add-on contains this CRD, so their objects of its kind go with it. */
  private String toggleSharedCrd() throws Exception {
    hasSharedCrd = !hasSharedCrd;
    if (hasSharedCrd) {
      write("shared.yaml", crd("Shared", FIELDS));
      createCrd("shared.yaml");
      return "create the shared CRD";
    }
    deleteCrd("shareds");
    for (String addon : List.copyOf(addons.keySet())) {
      save(addon);
    }
    return "delete the shared CRD";
  }

  private static String ownKind(String addon) {
    return addon.substring(0, 1).toUpperCase(Locale.ROOT) + addon.substring(1);
  }

  private String byHand(String command) throws InterruptedException {
    shell(command);
    return command;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
