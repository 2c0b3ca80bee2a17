package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.BucketSpec;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Declares the keys of an {@code s3} section. */
final class BucketKeys {
  private BucketKeys() {}

  /**
   * The stored configuration names two fixed variables instead of the credentials. A cluster file
   * that is recreated from it is then valid, and it is the same on every control machine.
   *
   * @param variables the prefix of their names
   * @param example returns a cluster file whose section also has the given lines
   */
  static List<Key<BucketSpec>> of(String variables, UnaryOperator<String> example) {
    return List.of(
        key(
                "url",
                Type.HTTP_URL,
                "The path-style URL of the bucket, in the form"
                    + " `https://SERVER/BUCKET/PREFIX`. The prefix is optional.")
            .required()
            .storedAs(bucket -> bucket.url().toString()),
        key(
                "accessKey",
                DeliveryKeys.SECRET,
                "The access key ID. Specify the value directly, or use `{env: NAME}` or"
                    + " `{file: PATH}`.")
            .required()
            .storedAs(_ -> Map.of("env", variables + "_KEY")),
        key(
                "secretKey",
                DeliveryKeys.SECRET,
                "The secret access key. Specify the value directly, or use `{env: NAME}`"
                    + " or `{file: PATH}`.")
            .required()
            .storedAs(_ -> Map.of("env", variables + "_SECRET")),
        key(
                "region",
                Type.matching("region name", "^[A-Za-z0-9_-]+$"),
                "The region of the bucket. Mainstay uses it to sign S3 requests.")
            .defaultRule(
                "The region in the host name of `url`, if that name has the form"
                    + " `s3.eu-west-1.example.com`, `s3.nl-ams.scw.cloud`,"
                    + " `s3.gra.io.cloud.ovh.net` or `fsn1.your-objectstorage.com`. Otherwise, the"
                    + " default is `us-east-1`.")
            .example(example.apply("\n      region: eu-central-1"))
            .storedAs(BucketSpec::region),
        key(
                "ca",
                Type.PATH,
                "A PEM file with the CA certificate that signed the storage server's TLS"
                    + " certificate.")
            .defaultRule("The CAs that the operating system trusts.")
            .example(example.apply("\n      ca: s3-ca.pem"))
            .notStored());
  }
}
