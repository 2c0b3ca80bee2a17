import dev.mainstay.bundle.BundleCache;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.operations.ApplyOperation;
import dev.mainstay.operations.ApplyRequest;
import dev.mainstay.operations.StatusOperation;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.mina.MinaHosts;
import java.nio.file.Path;
import java.time.Clock;

/** Prints the plan for a cluster file, runs exactly that plan, and prints the cluster's health. */
void main(String[] args) throws Exception {
  var file = Path.of(args[0]);
  var spec = ClusterFile.read(file, Path.of(System.getProperty("user.home"))).spec().orElseThrow();
  var bundles = BundleCache.ofUser(System.getenv());
  var cluster =
      new ManagedCluster(
          file,
          spec,
          hostKeys -> MinaHosts.ofUser(hostKeys, HostKeyPolicy.REFUSE),
          (version, architecture) -> bundles.find(version, architecture).orElseThrow(),
          Clock.systemUTC());

  var proposal = new ApplyOperation(cluster, ApplyRequest.PLAIN).plan();
  proposal.plan().steps().forEach(step -> IO.println(step.id() + ": " + step.what()));
  var approval = new Approval.Given(proposal.digest());

  // this may happen later, or in another process: it is refused if the plan has changed
  var result =
      new ApplyOperation(cluster, ApplyRequest.PLAIN)
          .run(approval, RunObserver.NONE, new StopSignal());
  for (var plan : result.plans()) {
    plan.steps().forEach((step, its) -> IO.println(step.id() + " " + its.outcome()));
  }
  IO.println(new StatusOperation(cluster).show().state());
}
