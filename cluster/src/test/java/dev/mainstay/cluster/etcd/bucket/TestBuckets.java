package dev.mainstay.cluster.etcd.bucket;

import dev.mainstay.endpoint.S3Server;
import dev.mainstay.model.BucketSpec;
import dev.mainstay.model.SecretSource;
import java.net.URI;
import java.time.Clock;
import java.util.Optional;

/** Clients of an {@link S3Server}. */
public final class TestBuckets {
  private TestBuckets() {}

  public static Bucket bucket(String url, String secret) {
    return new Bucket(
        new BucketSpec(
            URI.create(url),
            new SecretSource.Literal(S3Server.ACCESS_KEY),
            new SecretSource.Literal(secret),
            Optional.empty(),
            Optional.empty()),
        Clock.systemUTC());
  }
}
