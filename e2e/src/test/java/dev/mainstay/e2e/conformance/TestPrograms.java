package dev.mainstay.e2e.conformance;

import dev.mainstay.bundle.Command;
import dev.mainstay.bundle.Pins;
import dev.mainstay.bundle.go.CompilerFlags;
import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Upstream's test binary and the programs of its images, built from the module of Kubernetes.
 *
 * @param source the directory of that module
 */
public record TestPrograms(Path directory, Path source) {
  private static final String MODULE = "k8s.io/kubernetes";

  /** Builds them below {@code cache}, unless they are there. */
  public static TestPrograms build(KubernetesVersion version, Path cache)
      throws IOException, InterruptedException {
    Path directory = Files.createDirectories(cache.resolve(version.tag()));
    Pins pins = Pins.of(version);
    Files.write(directory.resolve("go.mod"), pins.goMod("kubernetes"));
    Files.write(directory.resolve("go.sum"), pins.goSum("kubernetes"));
    if (!Files.exists(directory.resolve("e2e.test"))) {
      System.out.println("e2e: compiling the conformance tests, which takes several minutes");
      // With the flags of a bundle, Go reuses the packages that it has compiled for one.
      List<String> flags =
          new ArrayList<>(CompilerFlags.of(Path.of("go"), directory, environment(), "selinux"));
      flags.add("-ldflags=-s -w -X k8s.io/component-base/version.gitVersion=" + version.tag());
      go(
          directory,
          "build",
          flags,
          "-o",
          "./",
          MODULE + "/test/images/agnhost",
          MODULE + "/test/images/nonewprivs",
          "k8s.io/sample-apiserver");
      go(directory, "test", flags, "-c", "-vet=off", "-o", "unfinished", MODULE + "/test/e2e");
      Files.move(directory.resolve("unfinished"), directory.resolve("e2e.test"));
    }
    return new TestPrograms(
        directory,
        Path.of(
            go(
                    directory,
                    "list",
                    List.of("-f={{.Module.Dir}}"),
                    MODULE + "/test/conformance/testdata")
                .getLast()));
  }

  /** The test binary gets no proxy, credentials or kubeconfig from the user's environment. */
  Command tests(List<String> arguments) {
    return new Command(
        Stream.concat(Stream.of(directory.resolve("e2e.test").toString()), arguments.stream())
            .toList(),
        directory,
        Map.of("PATH", "/usr/bin:/bin", "HOME", directory.toString()));
  }

  private static List<String> go(
      Path directory, String verb, List<String> flags, String... arguments)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(List.of("go", verb));
    line.addAll(flags);
    line.addAll(List.of(arguments));
    return new Command(line, directory, environment()).lines("Check GOPROXY.");
  }

  /** The tests need a few modules beyond the pins. Go verifies those with its checksum database. */
  private static Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.putAll(Map.of("CGO_ENABLED", "0", "GOFLAGS", "-mod=mod", "GOWORK", "off"));
    return environment;
  }
}
