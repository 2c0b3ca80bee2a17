package dev.mainstay.server.pages;

import dev.mainstay.server.http.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Rewrites a message for a page. A command or flag of Mainstay in backticks becomes the button or
 * field that does the same. If there is none, the text says that it needs the command line.
 */
public final class Advice {
  private static final String NODE = "([a-z0-9][a-z0-9-]*)";
  private static final Place OVERVIEW = new Place("the Overview page", "", Role.VIEWER);
  private static final Place RUNS = new Place("the Runs page", "/runs", Role.VIEWER);
  private static final Place BACKUPS = new Place("the Backups page", "/backups", Role.VIEWER);
  private static final Place CHANGE = new Place("the Change page", "/change", Role.PLANNER);
  private static final Place SETTINGS = new Place("the Settings page", "/settings", Role.ADMIN);
  private static final Place ANY_NODE = new Place("the page of each node", "/nodes", Role.VIEWER);
  private static final Place ACTIONS =
      new Place("the page of $1", "/nodes/$1#actions", Role.PLANNER);

  /** The first match applies. */
  static final List<Control> CONTROLS =
      List.of(
          new Control("mainstay (apply( --remove \\S+)*|plan|check)", "Plan an apply", "", RUNS),
          new Control("(?:mainstay apply )?--replace " + NODE, "Plan the replacement", "", ACTIONS),
          new Control("(mainstay apply )?--replace NAME", "Replace a node", "", CHANGE),
          new Control("mainstay apply --reboot " + NODE, "Plan a reboot", "", ACTIONS),
          new Control("mainstay apply --reboot( NAME|-required)", "Plan a reboot", "", ANY_NODE),
          new Control("--remove \\S+", "Save and plan", "", CHANGE),
          new Control("mainstay status", "Check now", "", OVERVIEW),
          new Control("mainstay etcd members", "etcd", "", OVERVIEW),
          new Control("mainstay autopilot resume", "Resume", "", OVERVIEW),
          new Control(
              "mainstay logs " + NODE + " ([a-z-]+)",
              "Logs",
              "",
              new Place("the page of $1", "/nodes/$1?component=$2#logs", Role.OPERATOR)),
          new Control(
              "mainstay logs (etcd|kube-apiserver)",
              "Logs",
              " for $1",
              new Place("the page of each master", "/nodes?filter=master", Role.VIEWER)),
          new Control("mainstay logs( \\S+)?", "Logs", "", ANY_NODE),
          new Control("mainstay certs list", "Certificates", "", ANY_NODE),
          new Control("mainstay certs renew", "Plan a renewal", "", RUNS),
          new Control(
              "mainstay certs renew --all", "Plan a renewal", " for all certificates", RUNS),
          new Control("mainstay etcd defrag", "Plan to defragment etcd", "", RUNS),
          new Control(
              "mainstay runs list",
              "Timeline",
              "",
              new Place("the cluster's pages", "/timeline", Role.VIEWER)),
          new Control("mainstay etcd backup", "Back up now", "", BACKUPS),
          new Control("mainstay etcd backups", "etcd backups", "", BACKUPS),
          new Control("mainstay etcd restore( .*)?", "Plan the restore", "", BACKUPS),
          new Control("mainstay etcd recover( --lost \\S+)*", "Plan the recovery", "", BACKUPS),
          new Control("mainstay etcd undo( --lost \\S+)*", "Plan the undo", "", BACKUPS),
          new Control("--lost " + NODE, "Masters that are permanently lost", " with $1", BACKUPS),
          new Control("--lost .*", "Masters that are permanently lost", "", BACKUPS),
          new Control(
              "mainstay drill (?!node-down).*",
              "Plan the drill",
              "",
              new Place("the Drills page", "/drills", Role.VIEWER)),
          new Control(
              "mainstay kubeconfig( .*)?",
              "Download",
              "",
              new Place("the Access page", "/access", Role.VIEWER)),
          new Control("mainstay reset", "Plan the reset", "", SETTINGS),
          new Control("--identity( \\S+)?", "Set the secret", " for age-identity", SETTINGS),
          new Control("--ask-sudo-password", "Set the secret", " for sudo-password", SETTINGS),
          new Control(
              "--accept-new-host-keys",
              "Trust and plan again",
              "",
              new Place("the page of a planned apply", "/runs", Role.VIEWER)));

  /** The flags are listed, because messages also name those of other programs. */
  private static final Pattern COMMAND_LINE =
      Pattern.compile(
          "(mainstay(?="
              + " )|--(drain-timeout|fence|for|group|only|out|recipient|search|ssh-key|update-os|yes))("
              + " .*)?");

  /** A page of a cluster. Its name and path may refer to the groups of a control's pattern. */
  record Place(String name, String path, Role role) {}

  /**
   * {@code label} is the text of a button, field or heading, and {@code choice} says what to enter.
   */
  record Control(Pattern command, String label, String choice, Place place) {
    Control(String command, String label, String choice, Place place) {
      this(Pattern.compile("^(?:" + command + ")$"), label, choice, place);
    }

    private String fill(String template, String code) {
      return command.matcher(code).replaceFirst(template);
    }
  }

  /** A piece of a message. */
  public record Part(String text, boolean isCode, Optional<String> link) {
    private static Part plain(String text) {
      return new Part(text, false, Optional.empty());
    }
  }

  private Advice() {}

  /** A control is linked if {@code frame} has a cluster and its user may open the page. */
  public static List<Part> parts(String message, Frame frame) {
    List<String> pieces =
        Show.parts(
            message
                .replace("Run the same command again", "Try again")
                .replace("run the same command again", "try again"));
    List<Part> parts = new ArrayList<>();
    for (int i = 1; i < pieces.size(); i += 2) {
      parts.addAll(rewrite(pieces.get(i - 1), pieces.get(i), frame));
    }
    parts.add(Part.plain(pieces.getLast()));
    return parts;
  }

  private static List<Part> rewrite(String before, String code, Frame frame) {
    for (Control control : CONTROLS) {
      if (control.command().matcher(code).matches()) {
        Place place = control.place();
        return List.of(
            Part.plain(
                before
                    .replaceFirst("\\b(Run|Pass) $", "Use ")
                    .replaceFirst("\\b(run|pass) $", "use ")),
            new Part(
                "“" + control.label() + "”",
                false,
                Optional.of(frame.base() + control.fill(place.path(), code))
                    .filter(_ -> !frame.cluster().isEmpty() && frame.has(place.role()))),
            Part.plain(control.fill(control.choice() + " on " + place.name(), code)));
      }
    }
    return List.of(
        Part.plain(before),
        new Part(code, true, Optional.empty()),
        Part.plain(COMMAND_LINE.matcher(code).matches() ? " (needs the command line)" : ""));
  }
}
