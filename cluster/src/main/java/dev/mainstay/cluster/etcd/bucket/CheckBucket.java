package dev.mainstay.cluster.etcd.bucket;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.BucketSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.time.Clock;
import java.util.Optional;

/**
 * Checks the backup bucket from the control machine before an apply. Most problems are only
 * warnings: the masters may reach a bucket that this machine does not, and a storage outage must
 * not block the repair of a cluster.
 */
public final class CheckBucket {
  private CheckBucket() {}

  /**
   * A warning if the bucket cannot be listed.
   *
   * @throws Failure.PreflightFailed if {@code plan} would give every master settings that the
   *     server rejects
   */
  public static Optional<Problem> problem(ClusterSpec spec, Plan<Action> plan, Clock clock)
      throws InterruptedException {
    Optional<BucketSpec> settings = spec.etcdBackup().uploadsTo();
    if (settings.isEmpty()) {
      return Optional.empty();
    }
    try (Bucket bucket = new Bucket(settings.get(), clock)) {
      bucket.check();
      return Optional.empty();
    } catch (Failure.Failed failure) {
      long masters =
          plan.steps().stream().filter(step -> step.action() instanceof ConnectBucket).count();
      if (failure.code() == BucketError.BUCKET_ACCESS_DENIED && masters == spec.masters().size()) {
        throw new Failure.PreflightFailed(
            failure.code(),
            String.valueOf(failure.getMessage()),
            "Nothing was changed. " + failure.advice());
      }
      return Optional.of(failure.asProblem().asWarning());
    }
  }
}
