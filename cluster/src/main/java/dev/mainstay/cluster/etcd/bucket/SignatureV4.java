package dev.mainstay.cluster.etcd.bucket;

import dev.mainstay.cluster.remote.HostFile;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Signs S3 GET requests with AWS Signature Version 4. */
final class SignatureV4 {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
  private static final String ALGORITHM = "AWS4-HMAC-SHA256";
  private static final String SIGNED_HEADERS = "host;x-amz-content-sha256;x-amz-date";
  private static final String EMPTY_BODY = HostFile.sha256("");

  private SignatureV4() {}

  /**
   * The headers that authenticate a GET request.
   *
   * @param url its query must be percent-encoded and sorted by name
   */
  static Map<String, String> headers(URI url, BucketAccess access, Instant now) {
    String time = TIME.format(now);
    String scope = time.substring(0, 8) + "/" + access.spec().signingRegion() + "/s3/aws4_request";
    String request =
        String.join(
            "\n",
            "GET",
            url.getRawPath(),
            Objects.requireNonNullElse(url.getRawQuery(), ""),
            "host:" + host(url),
            "x-amz-content-sha256:" + EMPTY_BODY,
            "x-amz-date:" + time,
            "",
            SIGNED_HEADERS,
            EMPTY_BODY);
    byte[] key = ("AWS4" + access.secretKey()).getBytes(StandardCharsets.UTF_8);
    for (String part : scope.split("/", -1)) {
      key = hmac(key, part);
    }
    byte[] signature =
        hmac(key, String.join("\n", ALGORITHM, time, scope, HostFile.sha256(request)));
    return Map.of(
        "x-amz-content-sha256",
        EMPTY_BODY,
        "x-amz-date",
        time,
        "Authorization",
        "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
            .formatted(
                ALGORITHM,
                access.accessKey(),
                scope,
                SIGNED_HEADERS,
                HexFormat.of().formatHex(signature)));
  }

  /** The Host header as the JDK's client sends it, which omits a default port. */
  private static String host(URI url) {
    int defaultPort = url.getScheme().equals("https") ? 443 : 80;
    return url.getPort() == defaultPort ? url.getHost() : url.getAuthority();
  }

  private static byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException never) {
      throw new IllegalStateException(never);
    }
  }
}
