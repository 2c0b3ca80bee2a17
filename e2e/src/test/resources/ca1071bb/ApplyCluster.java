import dev.mainstay.bundle.BundleCache;
import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.status.ShowStatus;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.mina.MinaHosts;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;

/** Makes the cluster what its file says, and prints each step and how the cluster is then. */
void main(String[] args) throws Exception {
  var file = Path.of(args[0]);
  var clock = Clock.systemUTC();
  var spec = ClusterFile.read(file, Path.of(System.getProperty("user.home"))).spec().orElseThrow();
  var home = ClusterHome.beside(file, spec.name());
  var bundles = BundleCache.ofUser(System.getenv());
  try (var hosts = MinaHosts.ofUser(home, HostKeyPolicy.REFUSE);
      var run =
          new ApplyChanges(hosts, home, "example", clock)
              .begin(
                  spec,
                  (version, architecture) -> bundles.find(version, architecture).orElseThrow(),
                  ApplyChanges.Request.PLAIN)) {
    run.changes().plan().steps().forEach(step -> IO.println(step.id() + ": " + step.what()));
    var result = run.carryOut(List.of());
    result.steps().forEach((step, its) -> IO.println(step.id() + " " + its.outcome()));
    IO.println(new ShowStatus(hosts, clock).show(spec, Duration.ofSeconds(10)).state());
  }
}
