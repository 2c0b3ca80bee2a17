package dev.mainstay.cluster.remote;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Loads the scripts that Mainstay runs on hosts. Each script is a {@code .sh} resource that is
 * named after its package and file, such as {@code nodes/join/init}. No other code runs on hosts.
 *
 * <p>Shared functions are in preludes. A script or a prelude lists those that it uses in a line
 * {@code # Needs: NAME ...}. The name {@code health} stands for {@code remote/prelude-health.sh},
 * and {@code api/reads} for {@code api/prelude-reads.sh}.
 */
public final class Scripts {
  private static final List<String> ROOTS =
      List.of("/dev/mainstay/features/", "/dev/mainstay/cluster/");
  private static final Pattern NEEDS = Pattern.compile("^# Needs: (.+)\n", Pattern.MULTILINE);
  private static final Map<String, String> RESOURCES = new ConcurrentHashMap<>();
  private static final Map<String, String> LOADED = new ConcurrentHashMap<>();
  private static final Map<String, String> INSTALLED = new ConcurrentHashMap<>();

  private Scripts() {}

  /** The script called {@code name}, preceded by {@code prelude.sh} and the preludes it needs. */
  public static String script(String name) {
    return LOADED.computeIfAbsent(name, _ -> assemble(resource(name + ".sh")));
  }

  /** Prepends {@code prelude.sh}, then each needed prelude once, after those that it needs. */
  public static String assemble(String script) {
    StringBuilder text = new StringBuilder(resource("remote/prelude.sh"));
    appendWithNeeds(script, new HashSet<>(), text);
    return text.toString();
  }

  private static void appendWithNeeds(String part, Set<String> included, StringBuilder text) {
    Matcher needs = NEEDS.matcher(part);
    if (needs.find()) {
      for (String name : names(needs)) {
        if (included.add(name)) {
          appendWithNeeds(prelude(name), included, text);
        }
      }
    }
    text.append(part);
  }

  /**
   * The script called {@code name} that is installed on hosts and runs there by itself.
   *
   * <p>Each {@code # Needs:} line is replaced by exactly the preludes that it lists, without their
   * headers. Their own needs are not followed: any change to an installed file is drift on every
   * cluster, so the script itself determines what it contains. A script without a shebang line
   * shares its code with the steps instead, and is assembled like them.
   */
  public static String onHost(String name) {
    return INSTALLED.computeIfAbsent(name, Scripts::assembleForHost);
  }

  private static String assembleForHost(String name) {
    String script = resource(name.replaceFirst("[^/]+$", "host/$0") + ".sh");
    if (!script.startsWith("#!")) {
      return "#!/bin/bash\n# Written by Mainstay; changes are undone by the next apply.\n"
          + assemble(script);
    }
    return NEEDS
        .matcher(script)
        .replaceAll(needs ->
            Matcher.quoteReplacement(
                names(needs).stream()
                    .map(needed -> withoutHeader(prelude(needed)))
                    .collect(Collectors.joining())));
  }

  /** The text after the {@code # Needs:} line, or all of it if there is no such line. */
  private static String withoutHeader(String prelude) {
    Matcher needs = NEEDS.matcher(prelude);
    return needs.find() ? prelude.substring(needs.end()) : prelude;
  }

  private static List<String> names(MatchResult needs) {
    return List.of(needs.group(1).split(" ", -1));
  }

  private static String prelude(String name) {
    String path = name.contains("/") ? name : "remote/" + name;
    return resource(path.replaceFirst("[^/]+$", "prelude-$0") + ".sh");
  }

  /**
   * The text of a file that is stored with the scripts, such as {@code network/pods/flannel.yaml}.
   */
  public static String resource(String file) {
    return RESOURCES.computeIfAbsent(file, Scripts::read);
  }

  private static String read(String file) {
    URL url =
        ROOTS.stream()
            .flatMap(root -> Stream.ofNullable(Scripts.class.getResource(root + file)))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException("no such resource: " + file));
    try (InputStream in = url.openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }
}
