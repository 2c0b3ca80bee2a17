package dev.mainstay.server.clusters;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The names under which the server stores the files that a cluster file refers to. A name is the
 * path as written, normalized: {@code values.yaml}, {@code ../shared/ca.pem}, {@code ~/ca.pem} or
 * {@code /etc/ca.pem}. Every name has a place inside a workspace, so no path can leave it.
 */
final class FileNames {
  private FileNames() {}

  static String normalize(String path) {
    String root =
        path.equals("~") || path.startsWith("~/") ? "~/" : path.startsWith("/") ? "/" : "";
    Deque<String> parts = new ArrayDeque<>();
    int up = 0;
    for (String part :
        path.substring(Math.min(root.length(), path.length())).split("[/\\\\]", -1)) {
      if (part.equals("..")) {
        up += parts.pollLast() == null && root.isEmpty() ? 1 : 0;
      } else if (!part.isEmpty() && !part.equals(".")) {
        parts.addLast(part);
      }
    }
    return root + "../".repeat(up) + String.join("/", parts);
  }

  /** Where {@code path} is in the workspace {@code root}. */
  static Path locate(Path root, String path) {
    String name = normalize(path);
    String rest = name.replaceFirst("^(~/|/|(\\.\\./)++)", "");
    String start = name.substring(0, name.length() - rest.length());
    String tree =
        switch (start) {
          case "" -> "files";
          case "/" -> "root";
          case "~/" -> "home";
          default -> "up" + start.length() / 3;
        };
    try {
      return root.resolve(tree + "/" + rest);
    } catch (InvalidPathException impossible) {
      return root.resolve("invalid-path");
    }
  }

  /** {@code text} with each location in the workspace {@code root} replaced by its name. */
  static String restore(Path root, String text) {
    return Pattern.compile(
            Pattern.quote(root.toString()) + "[/\\\\](files/?|root/|home/|up(\\d)/)?")
        .matcher(text)
        .replaceAll(match ->
            switch (Objects.toString(match.group(1), "")) {
              case "root/" -> "/";
              case "home/" -> "~/";
              default ->
                  match.group(2) == null ? "" : "../".repeat(Integer.parseInt(match.group(2)));
            });
  }
}
