package dev.mainstay.server.setup;

import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.clusters.ClustersApi;
import dev.mainstay.server.clusters.FileSet;
import dev.mainstay.server.clusters.RevisionError;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.runs.RunsApi;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The forms of the guide. They are not in the API, because programs add a cluster with its file.
 */
public record SetupForms(
    Setups setups, Workspaces workspaces, ClustersApi clusters, RunsApi runs, AuditLog audit) {
  public void addTo(Routes routes) {
    String one = Setup.PATH + "/{setup}";
    routes.form(Setup.PATH, Access.SERVER_ADMIN, this::start);
    routes.form("/add-cluster/provider", Access.SERVER_ADMIN, this::startWithProvider);
    routes.form(one + "/hosts", Access.SERVER_ADMIN, this::changeHosts);
    routes.form(one + "/host-keys", Access.SERVER_ADMIN, this::confirmHostKeys);
    routes.form(one + "/checks", Access.SERVER_ADMIN, this::check);
    routes.form(one + "/addons", Access.SERVER_ADMIN, this::finish);
    routes.form(one + "/delete", Access.SERVER_ADMIN, this::discard);
  }

  private Reply start(Call call) {
    Setup setup = Setup.start(hosts(call)).withSudoPassword(call.input().verbatim("sudoPassword"));
    setups.add(setup);
    audit.record(call, setup.hosts().name(), "setup.start", setup.publicKey());
    return resume(setup);
  }

  private Reply startWithProvider(Call call) throws InterruptedException {
    ProviderForm form = ProviderForm.of(call.input());
    String name = form.template().name();
    validate(name, form.draft());
    FileSet files = form.complete(workspaces);
    setups
        .database()
        .transaction(() -> {
          clusters.add(call, files, form.secrets(), "");
          new FirstRuns(setups.database(), workspaces.clock()).expect(name);
        });
    return Reply.redirect(runs.requestApply(call.about(name), 1).path());
  }

  private Reply changeHosts(Call call) {
    HostsForm hosts = hosts(call);
    Setup setup =
        setups.change(
            call.parameter("setup"),
            old -> old.withHosts(hosts).withSudoPassword(call.input().verbatim("sudoPassword")));
    audit.record(call, hosts.name(), "setup.change", "");
    return resume(setup);
  }

  private HostsForm hosts(Call call) {
    HostsForm hosts = HostsForm.of(call.input());
    validate(hosts.name(), hosts.files());
    return hosts;
  }

  private void validate(String name, FileSet files) {
    if (workspaces.clusters().find(name).isPresent()) {
      throw Rejected.conflict(
          "the console already has a cluster named " + name,
          "Enter another name in the step \"Hosts\".");
    }
    List<Problem> errors =
        workspaces.validate(files).problems().stream()
            .filter(Problem::isError)
            .map(SetupAdvice::reword)
            .toList();
    if (!errors.isEmpty()) {
      throw new Failure.InvalidFile(
          RevisionError.INVALID_REVISION,
          "some values are not valid",
          "Correct them, then try again.",
          errors);
    }
  }

  /** The form names the fingerprints, so that only those that the user has seen are trusted. */
  private Reply confirmHostKeys(Call call) throws InterruptedException {
    setups.change(
        call.parameter("setup"),
        setup -> {
          Map<String, String> keys = new TreeMap<>(setup.unconfirmed());
          keys.entrySet().retainAll(call.input().map("trust").entrySet());
          keys.forEach((address, key) ->
              audit.record(call, setup.hosts().name(), "host-key.confirm", address + ": " + key));
          return setup.confirming(keys);
        });
    return check(call);
  }

  private Reply check(Call call) throws InterruptedException {
    Setup setup = setups.get(call.parameter("setup"));
    HostsForm hosts = setup.hosts();
    audit.record(
        call,
        hosts.name(),
        "setup.check",
        Stream.concat(hosts.masters().stream(), hosts.workers().stream())
            .collect(Collectors.joining(", ")));
    HostsReport report = CheckSetup.run(workspaces, setup);
    // The setup may have been changed in another tab during the check.
    return resume(
        setups.change(
            setup.id(),
            now ->
                now.withReport(report).equals(setup.withReport(report))
                    ? now.withReport(report)
                    : now));
  }

  private Reply finish(Call call) {
    Setup setup = setups.get(call.parameter("setup"));
    HostsReport.ClusterDraft draft =
        setup
            .report()
            .flatMap(HostsReport::draft)
            .orElseThrow(() ->
                Rejected.conflict(
                    "the hosts have not passed their checks", "Return to the step \"Checks\"."));
    String name = setup.hosts().name();
    FileSet files = AddonsForm.of(call.input()).addTo(draft.files());
    validate(name, files);
    setups
        .database()
        .transaction(() -> {
          clusters.add(call, files, setup.secrets(), draft.knownHosts());
          if (!setup.hosts().adopts()) {
            new FirstRuns(setups.database(), workspaces.clock()).expect(name);
          }
          setups.delete(setup.id());
        });
    return Reply.redirect(runs.requestApply(call.about(name), 1).path());
  }

  private Reply discard(Call call) {
    Setup setup = setups.get(call.parameter("setup"));
    setups.delete(setup.id());
    audit.record(call, setup.hosts().name(), "setup.discard", "");
    return Reply.redirect("/add-cluster");
  }

  private static Reply resume(Setup setup) {
    return Reply.redirect(setup.path(setup.step()));
  }
}
