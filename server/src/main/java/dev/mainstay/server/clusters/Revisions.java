package dev.mainstay.server.clusters;

import static dev.mainstay.server.http.Field.Type.LIST;
import static dev.mainstay.server.http.Field.Type.MAP;
import static dev.mainstay.server.http.Field.Type.NUMBER;
import static dev.mainstay.server.http.Field.Type.TEXT;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.Problem;
import dev.mainstay.model.yaml.YamlEdits;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Field;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Routes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Creates revisions from edited files and from shortcuts. A new revision changes no cluster. */
public record Revisions(Workspaces workspaces, Authors authors, AuditLog audit) {
  /** The fields that carry files. */
  static final List<Field> FILES =
      List.of(
          Field.optional(
              "files",
              MAP,
              "The text of each file by its path. The cluster file is named cluster.yaml."),
          Field.optional(
              "binaryFiles", MAP, "The content of each binary file in base64, by its path."));

  /** The fields that say who wants a change, and why. */
  public static final List<Field> ORIGIN =
      List.of(Authors.FIELD, Field.optional("message", TEXT, "What the change is for."));

  /** The fields of an edit. */
  public static final List<Field> EDIT =
      Stream.concat(
              Stream.concat(FILES.stream(), ORIGIN.stream()),
              Stream.of(
                  Field.optional(
                      "base",
                      NUMBER,
                      "The revision that supplies the other files. Without it, the request must"
                          + " contain all files."),
                  Field.optional(
                      "current",
                      NUMBER,
                      "The cluster's revision when the edit began. The request fails if it has"
                          + " changed."),
                  Field.optional("delete", LIST, "The paths to delete from the base.")))
          .toList();

  /** Form encoding triples the size of some characters. */
  public static final int MAX_REQUEST = 2 * FileSet.MAX_BYTES;

  /**
   * The problems of some files. They are valid if no problem is an error. {@code revisions} have
   * exactly these files.
   */
  public record Validation(boolean isValid, List<ProblemJson> problems, List<Long> revisions) {}

  /** Revisions, newest first. */
  public record RevisionList(List<Clusters.Revision> revisions) {}

  /** {@code showProblems} renders a validation for the editor. */
  public void addTo(Routes routes, Function<Validation, Reply> showProblems) {
    routes
        .api(
            "GET",
            "/clusters/{cluster}/revisions",
            Access.VIEWER,
            "List up to 50 revisions, newest first.")
        .optional("before", NUMBER, "Only revisions with a lower number.")
        .returns(RevisionList.class, call -> new RevisionList(list(call)));
    // A cluster file may contain a literal password, so viewers cannot read it.
    routes
        .api(
            "GET",
            "/clusters/{cluster}/revisions/{number}",
            Access.PLANNER,
            "Show the files of a revision.")
        .returns(FileSet.class, call -> clusters().files(call.cluster(), call.number("revision")));
    routes
        .api(
            "GET",
            "/clusters/{cluster}/revisions/{number}/diff",
            Access.PLANNER,
            "Compare a revision with another one.")
        .optional("from", NUMBER, "The other revision. The default is the one before.")
        .returns(RevisionDiff.class, this::diff);
    routes
        .api(
            "POST",
            "/clusters/{cluster}/validate",
            Access.PLANNER,
            "Validate files without storing them.")
        .fields(EDIT)
        .acceptsBytes(MAX_REQUEST)
        .returns(Validation.class, this::validate, (_, result) -> showProblems.apply(result));
    routes
        .api(
            "DELETE",
            "/clusters/{cluster}/revisions/{number}",
            Access.ADMIN,
            "Purge the files of a revision, and the plans and logs of its runs.")
        .required("confirm", TEXT, "The name of the cluster.")
        .changes(this::purge, "/clusters/{cluster}/change");
    routes.download(
        "/clusters/{cluster}/revisions/{number}/download",
        Access.PLANNER,
        "Download the files of a revision as a ZIP archive.",
        this::download);
  }

  /**
   * The archive has the layout of a workspace, so that no path leaves the directory it is unpacked
   * in.
   */
  private Reply download(Call call) {
    long number = call.number("revision");
    Map<String, Reply.Streamed> entries = new TreeMap<>();
    clusters()
        .files(call.cluster(), number)
        .contents()
        .forEach((name, bytes) ->
            entries.put(
                FileNames.locate(Path.of(""), name).toString().replace('\\', '/'),
                out -> out.write(bytes)));
    audit.record(call, "revision.download", String.valueOf(number));
    return Reply.archive(call.cluster() + "-revision-" + number, entries);
  }

  private void purge(Call call) {
    long number = call.number("revision");
    call.requireConfirmation(
        "This permanently deletes the files of the revision, and the plans and logs of its runs.");
    clusters().purge(call.cluster(), number);
    audit.record(call, "revision.purge", String.valueOf(number));
  }

  public List<Clusters.Revision> list(Call call) {
    return clusters()
        .revisions(call.cluster(), call.input().number("before").orElse(Long.MAX_VALUE));
  }

  public RevisionDiff diff(Call call) {
    long number = call.number("revision");
    return clusters()
        .diff(
            call.cluster(),
            call.input()
                .number("from")
                .orElseGet(() ->
                    clusters().revisions(call.cluster(), number).stream()
                        .findFirst()
                        .map(Clusters.Revision::number)
                        .orElse(0L)),
            number);
  }

  private Validation validate(Call call) {
    FileSet files = edited(call);
    List<Problem> problems = problems(call.cluster(), files);
    return new Validation(
        problems.stream().noneMatch(Problem::isError),
        ProblemJson.of(problems),
        clusters().revisionsWith(call.cluster(), files));
  }

  private FileSet edited(Call call) {
    return call.input()
        .number("base")
        .map(base -> clusters().files(call.cluster(), base))
        .orElse(FileSet.EMPTY)
        .edited(call.input())
        .withoutSensitiveOutputs();
  }

  private List<Problem> problems(String cluster, FileSet files) {
    ClusterFile.Decoded decoded = workspaces.validate(files);
    Optional<Problem> renamed =
        decoded
            .spec()
            .filter(spec -> !spec.name().value().equals(cluster))
            .map(spec ->
                Problem.error(
                    RevisionError.INVALID_REVISION,
                    FileSet.CLUSTER_FILE,
                    "name: the file describes cluster " + spec.name() + ", not " + cluster,
                    "A cluster cannot be renamed."));
    return Stream.concat(renamed.stream(), decoded.problems().stream()).toList();
  }

  /** Stores the {@link #EDIT} in the request, and returns the number of its revision. */
  public long fromEdit(Call call) {
    long current = clusters().get(call.cluster()).revision();
    if (call.input().number("current").filter(expected -> expected != current).isPresent()) {
      throw Rejected.conflict(
          "revision " + current + " has become the current one since you began to edit",
          "Open the Change page in another tab, and repeat your edit there.");
    }
    return store(call, edited(call), call.input().optional("message").orElse("Edit the files"));
  }

  /**
   * Adds the node {@code name} at {@code address} to {@code group}, which is masters or workers.
   */
  public long addNode(Call call, String group, String name, String address) {
    return shortcut(
        call,
        "Add " + name + " to the " + group,
        text -> YamlEdits.add(text, group, name, address));
  }

  public long setAddress(Call call, String name, String address) {
    return shortcut(
        call,
        "Replace " + name + " with the machine at " + address,
        text ->
            Stream.of("masters", "workers")
                .flatMap(group -> Stream.of(List.of(group, name), List.of(group, name, "address")))
                .flatMap(path -> YamlEdits.set(text, path, address).stream())
                .findFirst());
  }

  public long setVersion(Call call, String version) {
    return shortcut(
        call,
        "Upgrade to Kubernetes " + version,
        text -> YamlEdits.set(text, List.of("kubernetes"), version));
  }

  private long shortcut(Call call, String message, Function<String, Optional<String>> edit) {
    FileSet files = clusters().currentFiles(call.cluster());
    String text =
        edit.apply(files.clusterFile())
            .orElseThrow(() ->
                Rejected.invalid(
                    "the shortcut cannot make this change: " + message,
                    "A node to add must be new, and a node to replace must be listed in"
                        + " cluster.yaml itself. Otherwise, use the editor."));
    return store(call, files.withClusterFile(text), message);
  }

  /**
   * Validates and stores files, and returns their revision. Files that equal the current revision
   * need no new one.
   */
  public long store(Call call, FileSet files, String message) {
    List<Problem> problems = problems(call.cluster(), files);
    if (problems.stream().anyMatch(Problem::isError)) {
      throw Workspace.invalid(problems);
    }
    long current = clusters().get(call.cluster()).revision();
    if (files.equals(clusters().files(call.cluster(), current))) {
      return current;
    }
    // An edit of a proposal also contains the change of that proposal's authors.
    Stream<String> earlier =
        call.input().number("base").filter(base -> base != current).stream()
            .flatMap(base -> clusters().revision(call.cluster(), base).authors().stream());
    long number =
        clusters()
            .addRevision(
                call.cluster(),
                files,
                Stream.concat(authors.of(call).stream(), earlier).distinct().toList(),
                message)
            .number();
    audit.record(call, "revision.create", number + ": " + message);
    return number;
  }

  private Clusters clusters() {
    return workspaces.clusters();
  }
}
