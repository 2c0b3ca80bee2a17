package dev.mainstay.cluster.remote;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Loads the scripts that Mainstay runs on hosts. Each script is a {@code .sh} resource that is
 * named after its package and file, such as {@code nodes/join}. No other code runs on hosts.
 */
public final class Scripts {
  private static final String ROOT = "/dev/mainstay/cluster/";
  private static final Pattern NEEDS = Pattern.compile("^# Needs: (.+)$", Pattern.MULTILINE);
  private static final Map<String, String> LOADED = new ConcurrentHashMap<>();

  private Scripts() {}

  /**
   * The script called {@code name}, after the preludes that all of them share and those that its
   * head names in a line {@code # Needs: NAME ...}.
   */
  public static String script(String name) {
    return LOADED.computeIfAbsent(name, Scripts::load);
  }

  private static String load(String name) {
    String own = read(name + ".sh");
    StringBuilder text = new StringBuilder(read("remote/prelude.sh")).append(shared("node"));
    Matcher needs = NEEDS.matcher(own);
    if (needs.find()) {
      for (String prelude : needs.group(1).split(" ", -1)) {
        text.append(shared(prelude));
      }
    }
    return text.append(own).toString();
  }

  /**
   * What several scripts share, also some that lie on hosts: {@code snapshot} where packages share
   * it, else with its package, as {@code addons/dns}.
   */
  public static String shared(String name) {
    int slash = name.indexOf('/');
    String folder = slash < 0 ? "remote/" : name.substring(0, slash + 1);
    return read(folder + "prelude-" + name.substring(slash + 1) + ".sh");
  }

  /** The script called {@code name} that lies on hosts and runs there by itself. */
  public static String onHost(String name) {
    int slash = name.indexOf('/');
    return read(name.substring(0, slash) + "/host" + name.substring(slash) + ".sh");
  }

  private static String read(String file) {
    try (InputStream in = Scripts.class.getResourceAsStream(ROOT + file)) {
      if (in == null) {
        throw new IllegalArgumentException("no such resource: " + file);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }
}
