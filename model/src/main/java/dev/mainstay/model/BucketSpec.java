package dev.mainstay.model;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A directory in S3-compatible storage.
 *
 * @param url {@code https://HOST/BUCKET} or {@code https://HOST/BUCKET/PREFIX}, without a trailing
 *     slash and without characters that need escaping
 * @param region the region, if the cluster file specifies one
 * @param ca a PEM file with the CA certificates of the server, if the CA is private
 */
public record BucketSpec(
    URI url,
    SecretSource accessKey,
    SecretSource secretKey,
    Optional<String> region,
    Optional<Path> ca) {
  /**
   * The host names of Amazon and similar services, then those of Scaleway, OVHcloud and Hetzner.
   */
  private static final List<Pattern> REGIONAL_HOSTS =
      List.of(
          Pattern.compile("s3[.-](?:dualstack\\.)?([a-z]{2}(?:-[a-z]+)+-\\d+)\\..+"),
          Pattern.compile("s3\\.([a-z-]+)\\.(?:scw\\.cloud|(?:\\w+\\.)?cloud\\.ovh\\.\\w+)"),
          Pattern.compile("([a-z]+\\d+)\\.your-objectstorage\\.com"));

  /** The region that requests are signed for. */
  public String signingRegion() {
    return region
        .or(() ->
            REGIONAL_HOSTS.stream()
                .map(pattern -> pattern.matcher(url.getHost()))
                .filter(Matcher::matches)
                .map(host -> host.group(1))
                .findFirst())
        .orElse("us-east-1");
  }

  /** The URL of the bucket itself, without the prefix. */
  public String bucketUrl() {
    return url.getScheme() + "://" + url.getAuthority() + "/" + path()[1];
  }

  /** The start of every object key: empty, or a path that ends with a slash. */
  public String prefix() {
    return path().length > 2 ? path()[2] + "/" : "";
  }

  private String[] path() {
    return url.getPath().split("/", 3);
  }
}
