package dev.mainstay.bundle.go;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Command;
import dev.mainstay.bundle.Parts;
import dev.mainstay.bundle.Pins;
import dev.mainstay.bundle.download.Proxies;
import dev.mainstay.model.Message;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * This machine's Go compiler, and a C compiler for the few parts that are written in C.
 *
 * <p>Each build is restricted to the committed go.mod and go.sum ({@code -mod=readonly}), with the
 * checksum database enabled. Only some of the user's Go settings are kept: the module source
 * (GOPROXY, GOAUTH), the cache locations, and whether Go may download a newer toolchain
 * (GOTOOLCHAIN). Other settings could disable checks or produce different binaries from the same
 * sources.
 */
public final class GoToolchain {
  private static final Pattern VERSION = Pattern.compile("go(\\d+)\\.(\\d+)(?:\\.(\\d+))?.*");
  private static final Pattern REQUIRED = Pattern.compile("(?m)^go (\\S+)$");
  private static final Pattern PACKAGE_NAME = Pattern.compile("[\\w./~+-]+");
  private static final Pattern SETTING = Pattern.compile("GO.*|CGO_.*");

  /** GOENV names the file in which {@code go env -w} keeps more of these settings. */
  private static final Set<String> TAKEN_OVER =
      Set.of(
          "GOPROXY",
          "GOAUTH",
          "GOCACHE",
          "GOMODCACHE",
          "GOPATH",
          "GOTMPDIR",
          "GOENV",
          "GOTOOLCHAIN");

  private static final int QUOTED_LINES = 20;

  private static final Message GET_GO =
      Message.of(
          "Install Go from https://go.dev/dl and add its bin directory to PATH, or run %s to"
              + " download the upstream binaries instead.",
          mainstay("bundle fetch"));

  private final Path go;
  private final Path cc;
  private final Target target;
  private final String version;
  private final Path buildCache;
  private final Map<String, String> environment;

  private GoToolchain(
      Path go,
      Path cc,
      Target target,
      String version,
      Path buildCache,
      Map<String, String> environment) {
    this.go = go;
    this.cc = cc;
    this.target = target;
    this.version = version;
    this.buildCache = buildCache;
    this.environment = environment;
  }

  /**
   * The toolchain of this machine that makes programs for {@code target}.
   *
   * @throws BundleException when there is none, or one that is too old for {@code pins}
   */
  public static GoToolchain find(Pins pins, Target target, Map<String, String> user)
      throws IOException, InterruptedException {
    return find("Kubernetes " + pins.kubernetes(), required(pins), true, target, user);
  }

  /** The same for {@code modules}, which need no C compiler. */
  public static GoToolchain find(List<GoModule> modules, Target target, Map<String, String> user)
      throws IOException, InterruptedException {
    String names = modules.stream().map(GoModule::name).collect(Collectors.joining(" and "));
    return find(
        names, required(modules.stream().map(GoModule::goMod).toList()), false, target, user);
  }

  private static GoToolchain find(
      String subject, String required, boolean needsC, Target target, Map<String, String> user)
      throws IOException, InterruptedException {
    Path go =
        Command.find("go", user, "/usr/local/go/bin", "/usr/lib/go/bin")
            .orElseThrow(() ->
                new BundleException(
                    BundleError.BUILD_TOOL_MISSING,
                    "this machine",
                    "Go is not installed (go is not on PATH)",
                    GET_GO));
    Map<String, String> environment = new HashMap<>(user);
    environment
        .keySet()
        .removeIf(name -> SETTING.matcher(name).matches() && !TAKEN_OVER.contains(name));
    environment.putAll(Proxies.forGo(user));
    environment.putIfAbsent("GOTOOLCHAIN", "local");
    environment.put("GOFLAGS", "");
    Command env =
        new Command(
            List.of(go.toString(), "env", "-json", "GOVERSION", "GOPROXY", "GOCACHE", "GOMODCACHE"),
            Path.of("/"),
            environment);
    JsonNode settings =
        json(String.join("\n", env.lines("Run `go version` to check the Go installation.")));
    String version = settings.path("GOVERSION").asString();

    if (environment.getOrDefault("GOTOOLCHAIN", "").equals("local")
        && COMPARE.compare(version, "go" + required) < 0) {
      throw new BundleException(
          BundleError.GO_VERSION_TOO_OLD,
          go.toString(),
          "the installed Go version is %s, but %s requires go%s"
              .formatted(version, subject, required),
          Message.of(
              "%s You can also set GOTOOLCHAIN=auto, so that Go downloads the newer toolchain"
                  + " itself.",
              GET_GO));
    }
    // From here on the user's own "go env -w" settings do not count, only what was read of them.
    environment.put("GOENV", "off");
    for (String key : List.of("GOPROXY", "GOCACHE", "GOMODCACHE")) {
      environment.put(key, settings.path(key).asString());
    }
    environment.put("GOWORK", "off");
    environment.put("GOOS", "linux");
    Path cc =
        target.compilers().stream()
            .flatMap(name -> Command.find(name, user, "/usr/bin").stream())
            .findFirst()
            .or(() -> needsC ? Optional.empty() : Optional.of(Path.of("cc")))
            .orElseThrow(() ->
                new BundleException(
                    BundleError.BUILD_TOOL_MISSING,
                    "this machine",
                    "no C compiler for "
                        + target.architecture()
                        + " is installed, but parts of flannel, runc and pause are written in C",
                    "Run `apt-get install " + target.compilerPackages() + "`."));
    return new GoToolchain(
        go,
        cc,
        target,
        version,
        Path.of(settings.path("GOCACHE").asString()),
        Map.copyOf(environment));
  }

  /** {@code go1.26.8}. */
  public String version() {
    return version;
  }

  /** Where compiled packages are kept between builds. */
  public Path buildCache() {
    return buildCache;
  }

  /**
   * Compiles all programs of {@code component}.
   *
   * @param libraries environment variables that lead to its C libraries
   * @param folder an empty directory; its subdirectory {@code out} holds the programs afterwards,
   *     each under the last word of its package's path
   * @param onPackage called for each package that is not in Go's cache
   */
  public void build(
      GoComponent component,
      Pins pins,
      Map<String, String> libraries,
      Path folder,
      Runnable onPackage)
      throws IOException, InterruptedException {
    Files.write(folder.resolve("go.mod"), pins.goMod(component.component()));
    Files.write(folder.resolve("go.sum"), pins.goSum(component.component()));
    if (!pins.isPinned(component.component())) {
      // Go verifies the modules that go.sum does not list against the checksum database.
      go(folder, "mod", "tidy")
          .lines(
              "Check that %s %s exists and that GOPROXY serves it."
                  .formatted(component.component(), pins.module(component.component())));
    }
    Map<String, String> variables = with(component.isC() ? "1" : "0");
    variables.putAll(libraries);
    compile(
        component.component() + " " + pins.module(component.component()),
        component.tags(),
        component.variables(pins),
        variables,
        folder,
        onPackage);
  }

  /** Compiles all binaries of {@code module} into the directory {@code out} in {@code folder}. */
  public void build(GoModule module, Path folder, Parts.Part part)
      throws IOException, InterruptedException {
    Files.writeString(folder.resolve("go.mod"), module.goMod());
    Files.writeString(folder.resolve("go.sum"), module.goSum());
    compile(
        module.name() + " " + module.version(),
        "",
        module.linkerFlags(),
        with("0"),
        folder,
        () -> part.add(0));
  }

  /**
   * Downloads the files of a module without compiling it, and returns their directory.
   *
   * @param module {@code PATH@VERSION}
   * @param sum its checksum as in a go.sum file
   * @param folder an empty directory
   */
  public Path download(String module, String sum, Path folder)
      throws IOException, InterruptedException {
    Command download = go(folder, "mod", "download", "-json", module);
    String output = String.join("\n", download.lines("Check that GOPROXY serves " + module + "."));
    JsonNode result = json(output.substring(Math.max(0, output.indexOf('{'))));
    if (!result.path("Sum").asString("").equals(sum)) {
      throw new BundleException(
          BundleError.DOWNLOAD_CHECKSUM_MISMATCH,
          module,
          "the module has the checksum %s instead of %s"
              .formatted(result.path("Sum").asString(""), sum),
          "Check GOPROXY.");
    }
    return Path.of(result.path("Dir").asString());
  }

  private void compile(
      String name,
      String tags,
      String linkerFlags,
      Map<String, String> variables,
      Path folder,
      Runnable onPackage)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(List.of(go.toString(), "build", "-v", "-mod=readonly"));
    line.addAll(CompilerFlags.of(go, folder, variables, tags));
    line.addAll(List.of("-ldflags", ("-s -w " + linkerFlags).strip()));
    // The programs are the tools of the go.mod.
    line.addAll(List.of("-o", folder.resolve("out") + "/", "tool"));
    Deque<String> errors = new ArrayDeque<>();
    Command.Ended ended =
        new Command(line, folder, variables)
            .run(text -> {
              // -v prints each package when its compilation starts.
              if (PACKAGE_NAME.matcher(text).matches()) {
                onPackage.run();
              } else {
                errors.addLast(text);
                if (errors.size() > QUOTED_LINES) {
                  errors.removeFirst();
                }
              }
            });
    if (!ended.isGood()) {
      throw new BundleException(
          BundleError.BUILD_TOOL_FAILED,
          name,
          "`go build` exited with status " + ended.status() + ":\n" + String.join("\n", errors),
          "If modules could not be downloaded, check GOPROXY ("
              + environment.getOrDefault("GOPROXY", "")
              + "), then run the same command again. Compiled packages are cached.");
    }
  }

  /** The directory of the module {@code name} that {@code component}'s pins choose. */
  public Path moduleDirectory(String name, Path folder) throws IOException, InterruptedException {
    List<String> lines =
        go(folder, "list", "-mod=readonly", "-m", "-f", "{{.Dir}}", name).lines("");
    return Path.of(lines.getLast());
  }

  /** Compiles one C file to a small static program. */
  public void compileC(Path source, String define, Path program)
      throws IOException, InterruptedException {
    new Command(
            List.of(
                cc.toString(),
                "-Os",
                "-static",
                "-s",
                "-Wl,--build-id=none",
                "-D" + define,
                "-o",
                program.toString(),
                source.toString()),
            program.toAbsolutePath().resolveSibling("."),
            environment)
        .lines(
            "The build requires the static C library. If it is missing, run `apt-get install"
                + " libc6-dev`.");
  }

  /** A command of Go that needs no C compiler. */
  private Command go(Path folder, String... arguments) {
    List<String> line = Stream.concat(Stream.of(go.toString()), Stream.of(arguments)).toList();
    return new Command(line, folder, with("0"));
  }

  private Map<String, String> with(String cgo) {
    Map<String, String> all = new HashMap<>(environment);
    all.put("CGO_ENABLED", cgo);
    all.put("CC", cc.toString());
    all.put("GOARCH", target.architecture().word());
    return all;
  }

  /** The newest Go that one of the components asks for. */
  static String required(Pins pins) {
    return required(
        GoComponent.names().stream()
            .map(component -> new String(pins.goMod(component), StandardCharsets.UTF_8))
            .toList());
  }

  private static String required(List<String> goMods) {
    String newest = "1.24";
    for (String goMod : goMods) {
      Matcher matcher = REQUIRED.matcher(goMod);
      if (matcher.find() && COMPARE.compare("go" + matcher.group(1), "go" + newest) > 0) {
        newest = matcher.group(1);
      }
    }
    return newest;
  }

  /** Orders {@code go1.24.2} by its numbers; a word that is no version comes first. */
  static final Comparator<String> COMPARE =
      Comparator.<String>comparingInt(word -> number(word, 1))
          .thenComparingInt(word -> number(word, 2))
          .thenComparingInt(word -> number(word, 3));

  private static int number(String word, int group) {
    Matcher matcher = VERSION.matcher(word);
    return matcher.matches() && matcher.group(group) != null
        ? Integer.parseInt(matcher.group(group))
        : 0;
  }

  private static JsonNode json(String text) {
    try {
      return JsonMapper.shared().readTree(text);
    } catch (JacksonException e) {
      throw new BundleException(
          BundleError.BUILD_TOOL_FAILED,
          "go env",
          "the output is not valid JSON: " + e.getMessage(),
          "Run `go version` to check the Go installation.",
          e);
    }
  }
}
