package dev.mainstay.server.pages;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.SuggestedCommand;
import dev.mainstay.server.http.Role;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The button, field or heading that does the same as a command or an option.
 *
 * @param choice what to enter there, with a leading space; may be empty
 */
record Control(String label, String choice, Place place) {
  private static final Place OVERVIEW = new Place("the Overview page", "", Role.VIEWER);
  private static final Place RUNS = new Place("the Runs page", "/runs", Role.VIEWER);
  private static final Place PLANNED =
      new Place("the page of a planned apply", "/runs", Role.VIEWER);
  private static final Place BACKUPS = new Place("the Backups page", "/backups", Role.VIEWER);
  private static final Place VOLUMES = new Place("the Volumes page", "/volumes", Role.VIEWER);
  private static final Place CLAIMS = new Place("the page of each claim", "/volumes", Role.VIEWER);
  private static final Place APPLY_FORMS =
      new Place("any form that plans the apply", "/change", Role.PLANNER);
  private static final Place DRILLS = new Place("the Drills page", "/drills", Role.VIEWER);
  private static final Place ACCESS = new Place("the Access page", "/access", Role.VIEWER);
  private static final Place TIMELINE = new Place("the cluster's pages", "/timeline", Role.VIEWER);
  private static final Place CHANGE = new Place("the Change page", "/change", Role.PLANNER);
  private static final Place SETTINGS = new Place("the Settings page", "/settings", Role.ADMIN);
  private static final Place NODES = new Place("the page of each node", "/nodes", Role.VIEWER);
  private static final Place MASTERS =
      new Place("the page of each master", "/nodes?filter=master", Role.VIEWER);

  /** A page of a cluster, and the role that is needed to use it. */
  record Place(String name, String path, Role role) {}

  /** Empty if only the command line can do what {@code command} does. */
  static Optional<Control> of(SuggestedCommand command) {
    List<String> words = command.words();
    String second = word(words, 1);
    return switch (words.getFirst()) {
      case "apply" -> apply(withoutConsent(words.subList(1, words.size())));
      case "etcd" -> etcd(second);
      case "volumes" -> volumes(second, words.subList(Math.min(2, words.size()), words.size()));
      case "logs" -> logs(second, word(words, 2));
      case "rebuild" ->
          control("Plan the rebuild", BACKUPS).filter(_ -> !words.contains("--check"));
      case "kubeconfig" -> control("Download", ACCESS);
      case "drill" -> control("Plan the drill", DRILLS).filter(_ -> !second.equals("node-down"));
      default -> exactly(command);
    };
  }

  /** The same for an option and its value. */
  static Optional<Control> ofOption(List<String> words) {
    Optional<String> node =
        Optional.of(word(words, 1)).filter(name -> words.size() == 2 && NodeName.isValid(name));
    Optional<Place> actions = node.map(name -> pageOf(name, "#actions", Role.PLANNER));
    return switch (words.getFirst()) {
      case "--replace" ->
          actions.isPresent()
              ? control("Plan the replacement", actions.get())
              : control("Replace a node", CHANGE).filter(_ -> words.size() > 1);
      case "--reboot", "--reboot-required" -> control("Plan a reboot", actions.orElse(NODES));
      case "--remove" -> control("Save and plan", CHANGE);
      case "--move-volumes" -> control("Volumes of removed nodes", " with “default”", APPLY_FORMS);
      case "--abandon-volumes" ->
          control("Volumes of removed nodes", " with “abandon”", APPLY_FORMS);
      case "--backup" ->
          control("Restore", " in the row of a backup", CLAIMS).filter(_ -> words.size() > 1);
      case "--copy" -> control("Unused copies", CLAIMS);
      case "--as" -> control("Into another claim", CLAIMS);
      case "--no-backup" -> control("Take no last backup", SETTINGS);
      case "--lost" ->
          control(
              "Masters that are permanently lost", node.map(" with "::concat).orElse(""), BACKUPS);
      case "--identity" -> control("Set the secret", " for age-identity", SETTINGS);
      case "--ask-sudo-password" -> control("Set the secret", " for sudo-password", SETTINGS);
      case "--accept-new-host-keys" -> control("Trust and plan again", PLANNED);
      default -> Optional.empty();
    };
  }

  /** The same in a message of a rebuild, which has its own fields for some options. */
  static Optional<Control> ofRebuildOption(List<String> words) {
    String values =
        words.stream().filter(word -> !word.startsWith("-")).collect(Collectors.joining(", "));
    String choice = values.isEmpty() ? "" : " with " + values;
    return switch (words.getFirst()) {
      case "--at" -> control("Backups until", BACKUPS);
      case "--replace" -> control("Nodes with a new machine", choice, BACKUPS);
      case "--accept-loss" -> control("Claims that may start empty", choice, BACKUPS);
      default -> ofOption(words);
    };
  }

  private static Optional<Control> exactly(SuggestedCommand command) {
    return switch (command.arguments()) {
      case "plan", "check" -> apply(List.of());
      case "status" -> control("Check now", OVERVIEW);
      case "autopilot resume" -> control("Resume", OVERVIEW);
      case "certs list" -> control("Certificates", NODES);
      case "certs renew" -> control("Plan a renewal", RUNS);
      case "certs renew --all" -> control("Plan a renewal", " for all certificates", RUNS);
      case "runs list" -> control("Timeline", TIMELINE);
      case "destroy" -> control("Plan the deletion", SETTINGS);
      case "reset" -> control("Plan the reset", SETTINGS);
      default -> Optional.empty();
    };
  }

  /** In the console, the approval gives the consent. */
  private static List<String> withoutConsent(List<String> options) {
    return IntStream.range(0, options.size())
        .filter(at ->
            !List.of("--yes", "--accept-loss").contains(options.get(at))
                && (at == 0 || !options.get(at - 1).equals("--accept-loss")))
        .mapToObj(options::get)
        .toList();
  }

  /** The server needs no option to remove a node. No control combines several other options. */
  private static Optional<Control> apply(List<String> options) {
    if (options.stream().filter(word -> word.startsWith("-")).allMatch("--remove"::equals)) {
      return control("Plan an apply", RUNS);
    }
    return options.size() <= 2 ? ofOption(options) : Optional.empty();
  }

  private static Optional<Control> etcd(String subcommand) {
    return switch (subcommand) {
      case "members" -> control("etcd", OVERVIEW);
      case "defrag" -> control("Plan to defragment etcd", RUNS);
      case "backup" -> control("Back up now", BACKUPS);
      case "backups" -> control("etcd backups", BACKUPS);
      case "restore" -> control("Plan the restore", BACKUPS);
      case "recover" -> control("Plan the recovery", BACKUPS);
      case "undo" -> control("Plan the undo", BACKUPS);
      default -> Optional.empty();
    };
  }

  /** A control without one of the options would change other data than the command does. */
  private static Optional<Control> volumes(String subcommand, List<String> arguments) {
    List<String> words = withoutConsent(arguments);
    String claim = word(words, 0);
    Map<String, String> options = new HashMap<>();
    for (int at = 1; at < words.size(); at += 2) {
      options.put(words.get(at), word(words, at + 1));
    }
    if (claim.startsWith("-")
        || !Set.of("--backup", "--to", "--as", "--copy").containsAll(options.keySet())) {
      return Optional.empty();
    }
    Place page =
        ClaimName.isValid(claim)
            ? new Place("the page of " + claim, VolumePages.pathOf(claim), Role.VIEWER)
            : CLAIMS;
    Optional<String> copy =
        Optional.ofNullable(options.get("--copy")).map(" in the row of the copy "::concat);
    String node = options.getOrDefault("--to", "");
    return switch (subcommand) {
      case "list" -> control("Volumes", VOLUMES);
      case "backup" -> control("Back up now", claim.isEmpty() ? VOLUMES : page);
      case "backups" -> control("Backups", page);
      case "move" -> control("Plan the move", node.isEmpty() ? "" : " with the node " + node, page);
      case "restore" ->
          copy.isPresent()
              ? control("Restore", copy.get(), page)
              : restore(
                  new VolumePages.RestoreForm(
                      options.getOrDefault("--backup", ""), node, options.getOrDefault("--as", "")),
                  page);
      case "undo" -> control("Plan the undo", page);
      case "discard" ->
          copy.isPresent()
              ? control("Discard", copy.get(), page)
              : control("Plan to discard", page);
      default -> Optional.empty();
    };
  }

  /**
   * The link fills in the form. The text has the same options, because not every text gets links.
   */
  private static Optional<Control> restore(VolumePages.RestoreForm form, Place page) {
    if (form.query().isEmpty()) {
      return control("Restore", " in the row of a copy or a backup", page);
    }
    String choice =
        Stream.of(
                form.backup().isEmpty() ? "" : " with the backup " + form.backup(),
                form.target().isEmpty() ? "" : " to " + form.target(),
                form.newClaim().isEmpty() ? "" : " into the claim " + form.newClaim())
            .collect(Collectors.joining());
    return control(
        "Plan the restore",
        choice,
        page.equals(CLAIMS)
            ? page
            : new Place(page.name(), page.path() + form.query(), page.role()));
  }

  private static Optional<Control> logs(String target, String component) {
    if (target.equals("etcd") || target.equals("kube-apiserver")) {
      return control("Logs", " for " + target, MASTERS);
    }
    // Both become part of a URL, where a DNS label needs no escaping.
    return NodeName.isValid(target) && NodeName.isValid(component)
        ? control("Logs", pageOf(target, "?component=" + component + "#logs", Role.OPERATOR))
        : control("Logs", NODES);
  }

  private static Place pageOf(String node, String suffix, Role role) {
    return new Place("the page of " + node, "/nodes/" + node + suffix, role);
  }

  private static String word(List<String> words, int index) {
    return index < words.size() ? words.get(index) : "";
  }

  private static Optional<Control> control(String label, Place place) {
    return control(label, "", place);
  }

  private static Optional<Control> control(String label, String choice, Place place) {
    return Optional.of(new Control(label, choice, place));
  }
}
