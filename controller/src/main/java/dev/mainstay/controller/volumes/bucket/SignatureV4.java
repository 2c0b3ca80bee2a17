package dev.mainstay.controller.volumes.bucket;

import java.net.URI;
import java.net.URLEncoder;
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

/** Signs S3 requests with AWS Signature Version 4. */
public final class SignatureV4 {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
  private static final String ALGORITHM = "AWS4-HMAC-SHA256";
  private static final String SIGNED_HEADERS = "host;x-amz-content-sha256;x-amz-date";

  private final String accessKey;
  private final String secretKey;
  private final String region;

  public SignatureV4(String accessKey, String secretKey, String region) {
    this.accessKey = accessKey;
    this.secretKey = secretKey;
    this.region = region;
  }

  /**
   * The headers that authenticate a request.
   *
   * @param url its query must be percent-encoded and sorted by name
   */
  public Map<String, String> headers(String method, URI url, byte[] body, Instant now) {
    String digest = Sha256.of(body);
    String time = TIME.format(now);
    String scope = time.substring(0, 8) + "/" + region + "/s3/aws4_request";
    String request =
        String.join(
            "\n",
            method,
            url.getRawPath(),
            Objects.requireNonNullElse(url.getRawQuery(), ""),
            "host:" + host(url),
            "x-amz-content-sha256:" + digest,
            "x-amz-date:" + time,
            "",
            SIGNED_HEADERS,
            digest);
    byte[] key = ("AWS4" + secretKey).getBytes(StandardCharsets.UTF_8);
    for (String part : scope.split("/", -1)) {
      key = hmac(key, part);
    }
    byte[] signature =
        hmac(
            key,
            String.join(
                "\n", ALGORITHM, time, scope, Sha256.of(request.getBytes(StandardCharsets.UTF_8))));
    return Map.of(
        "x-amz-content-sha256",
        digest,
        "x-amz-date",
        time,
        "Authorization",
        "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
            .formatted(
                ALGORITHM, accessKey, scope, SIGNED_HEADERS, HexFormat.of().formatHex(signature)));
  }

  /** Encodes a value in a query. */
  public static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8)
        .replace("+", "%20")
        .replace("*", "%2A")
        .replace("%7E", "~");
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
