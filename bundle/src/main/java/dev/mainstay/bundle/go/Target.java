package dev.mainstay.bundle.go;

import dev.mainstay.model.Architecture;
import java.util.List;

/** The architecture that binaries are compiled for, with Debian's names for its tools and paths. */
public record Target(Architecture architecture) {
  /** Debian's word for it in paths and tools: {@code x86_64-linux-gnu}. */
  private String triplet() {
    return architecture.machine() + "-linux-gnu";
  }

  public boolean isThisMachine() {
    return architecture == Architecture.here();
  }

  /** Where packages have their shared libraries, without a leading slash. */
  public String libraries() {
    return "usr/lib/" + triplet();
  }

  /** The program that loads others and their libraries. */
  public String loader() {
    return switch (architecture) {
      case AMD64 -> "ld-linux-x86-64.so.2";
      case ARM64 -> "ld-linux-aarch64.so.1";
    };
  }

  /** C compilers that make programs for it here, the best one first. */
  List<String> compilers() {
    return isThisMachine() ? List.of("gcc", "cc") : List.of(triplet() + "-gcc");
  }

  /** Debian's packages with the compiler and the C library. */
  String compilerPackages() {
    return isThisMachine()
        ? "gcc libc6-dev"
        : "gcc-%s libc6-dev-%s-cross".formatted(triplet().replace('_', '-'), architecture);
  }
}
