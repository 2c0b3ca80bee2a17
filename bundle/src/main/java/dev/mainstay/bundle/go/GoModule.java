package dev.mainstay.bundle.go;

import dev.mainstay.bundle.Pins;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The pinned Go module of an add-on. It has no C code.
 *
 * @param name its directory among the pins, without the version
 * @param path the module path
 * @param version without a leading {@code v}
 * @param versionVariables the variables that the linker sets to {@code vVERSION}
 */
public record GoModule(String name, String path, String version, List<String> versionVariables) {
  public GoModule {
    versionVariables = List.copyOf(versionVariables);
  }

  public String goMod() {
    return Pins.text(name + "-" + version + "/go.mod");
  }

  public String goSum() {
    return Pins.text(name + "-" + version + "/go.sum");
  }

  String linkerFlags() {
    return versionVariables.stream()
        .map(variable -> "-X " + variable + "=v" + version)
        .collect(Collectors.joining(" "));
  }
}
