package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.NodeSettings;
import java.util.List;
import java.util.function.Function;

/** Declares the keys with which a pool or a node overrides the settings of the cluster. */
final class OverrideKeys {
  private OverrideKeys() {}

  /** {@code example} is a cluster file with {@code %s} in the place of one of these keys. */
  static <S> List<Key<S>> of(String example, Function<S, NodeSettings> settings) {
    return List.of(
        key(
                "kubelet",
                Type.json("mapping", "object"),
                "Overrides fields of the top-level [`kubelet`](#kubelet).")
            .example(example.formatted("kubelet: {maxPods: 40}"))
            .onChange("The affected kubelets restart node by node. Pods keep running.")
            .storedAs(source -> settings.apply(source).kubelet()),
        key(
                "containerd",
                Type.mapping(ContainerdKeys.SETTINGS).describedElsewhere(),
                "Adds to the top-level [`containerd`](#containerd), and has the same keys.")
            .example(example.formatted("containerd: {runtimes: {crun: {binary: /usr/bin/crun}}}"))
            .onChange(ContainerdKeys.RESTART)
            .storedAs(
                source -> Key.write(ContainerdKeys.SETTINGS, settings.apply(source).containerd())),
        key(
                "host",
                Type.mapping(HostKeys.SETTINGS).describedElsewhere(),
                "Adds to the top-level [`host`](#host), and has the same keys.")
            .example(example.formatted("host: {modules: [nvidia]}"))
            .onChange("Mainstay changes the affected hosts.")
            .storedAs(source -> Key.write(HostKeys.SETTINGS, settings.apply(source).host())));
  }
}
