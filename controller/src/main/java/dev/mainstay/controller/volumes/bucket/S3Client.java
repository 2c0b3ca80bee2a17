package dev.mainstay.controller.volumes.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.controller.http.Tls;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Mutable and thread-safe: the objects below the URL of the backups. Names must not need escaping.
 * Methods throw {@link BucketFailure}.
 */
public final class S3Client {
  /** Where Linux distributions keep their CA certificates. restic searches the same files. */
  private static final List<String> SYSTEM_CAS =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
          "/etc/ssl/cert.pem");

  private static final int ATTEMPTS = 3;
  private static final byte[] EMPTY = {};

  private final String bucket;
  private final String prefix;
  private final SignatureV4 signature;
  private final Optional<SSLSocketFactory> tls;
  private final Duration silence;
  private final AtomicBoolean isProven = new AtomicBoolean();
  private @Nullable BucketFailure outage;
  private long outageEnds;

  private interface Reader<T> {
    T read(InputStream body) throws IOException;
  }

  /**
   * {@code variables} are those that restic gets, and {@code BUCKET_URL}. A request fails if the
   * server is silent for {@code silence}.
   */
  public S3Client(Map<String, String> variables, Duration silence) {
    String region = variables.getOrDefault("AWS_DEFAULT_REGION", "");
    URI url = URI.create(variables.getOrDefault("BUCKET_URL", ""));
    String[] path = url.getRawPath().substring(1).split("/", 2);
    // Like restic, avoid the redirect of the global name.
    String server =
        url.getRawAuthority()
            .replaceFirst("^s3[.]amazonaws[.]com$", "s3." + region + ".amazonaws.com");
    this.bucket = url.getScheme() + "://" + server + "/" + path[0];
    this.prefix = path.length == 1 ? "" : path[1] + "/";
    this.signature =
        new SignatureV4(
            variables.getOrDefault("AWS_ACCESS_KEY_ID", ""),
            variables.getOrDefault("AWS_SECRET_ACCESS_KEY", ""),
            region);
    this.tls =
        Optional.of(variables).filter(_ -> url.getScheme().equals("https")).map(S3Client::trust);
    this.silence = silence;
  }

  private static SSLSocketFactory trust(Map<String, String> variables) {
    Path file =
        Stream.concat(Stream.ofNullable(variables.get("RESTIC_CACERT")), SYSTEM_CAS.stream())
            .map(Path::of)
            .filter(Files::exists)
            .findFirst()
            .orElseThrow(() ->
                new BucketFailure("this node has no CA certificates; set volumes.backup.s3.ca"));
    try {
      List<X509Certificate> cas = new ArrayList<>();
      Matcher block =
          Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----")
              .matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
      while (block.find()) {
        cas.add(Tls.certificate(block.group().getBytes(UTF_8)));
      }
      return Tls.context(null, cas).getSocketFactory();
    } catch (IOException | GeneralSecurityException unusable) {
      throw new BucketFailure("cannot use the CA certificates in " + file + ": " + unusable);
    }
  }

  /**
   * Checks that the bucket accepts a write, unless that is known. After a failure, callers get the
   * same one for a while, so that an outage does not cost a timeout for each claim.
   */
  public synchronized void requireWritable() {
    if (outage != null && System.nanoTime() - outageEnds < 0) {
      throw outage;
    }
    if (!isProven.get()) {
      String name = ".probe-" + UUID.randomUUID();
      try {
        write(name, name.getBytes(UTF_8));
      } catch (BucketFailure failed) {
        outage = failed;
        outageEnds = System.nanoTime() + silence.multipliedBy(2).toNanos();
        throw failed;
      }
      tryDelete(name);
      isProven.set(true);
    }
  }

  /** Makes {@link #requireWritable} check again. */
  public void doubt() {
    isProven.set(false);
  }

  /** The sizes of all objects in {@code directory}, which ends with a slash, by relative name. */
  public Map<String, Long> list(String directory) {
    Map<String, Long> sizes = new TreeMap<>();
    String start = prefix + directory;
    Optional<String> token = Optional.empty();
    do {
      String query =
          token.map(its -> "continuation-token=" + SignatureV4.encoded(its) + "&").orElse("")
              + "list-type=2&prefix="
              + SignatureV4.encoded(start);
      String page =
          send("GET", bucket + "?" + query, EMPTY, body -> new String(body.readAllBytes(), UTF_8))
              .filter(text -> text.contains("<ListBucketResult"))
              .orElseThrow(() -> new BucketFailure("the bucket's response is not an S3 listing"));
      for (String entry : page.split("<Contents>", -1)) {
        element(entry, "Key")
            .filter(key -> key.startsWith(start) && !key.endsWith("/"))
            .ifPresent(key ->
                sizes.put(
                    key.substring(start.length()),
                    element(entry, "Size").map(Long::valueOf).orElse(0L)));
      }
      token = element(page, "NextContinuationToken");
    } while (token.isPresent());
    return sizes;
  }

  /** Empty if the object does not exist. */
  public Optional<byte[]> read(String name) {
    return send("GET", url(name), EMPTY, InputStream::readAllBytes);
  }

  /** Downloads an object, and returns its SHA-256; empty if it does not exist. */
  public Optional<String> digest(String name) {
    return send("GET", url(name), EMPTY, Sha256::of);
  }

  public void write(String name, byte[] content) {
    if (send("PUT", url(name), content, InputStream::readAllBytes).isEmpty()) {
      throw new BucketFailure("the bucket refuses requests: HTTP 404");
    }
  }

  public void delete(String name) {
    var _ = send("DELETE", url(name), EMPTY, InputStream::readAllBytes);
  }

  /** For an object that does no harm if it stays. */
  public void tryDelete(String name) {
    try {
      delete(name);
    } catch (BucketFailure failed) {
      System.err.println("cannot delete " + name + ": " + failed.getMessage());
    }
  }

  private String url(String name) {
    return bucket + "/" + prefix + name;
  }

  /** Repeats a request after an error of the server or the network, but not after a timeout. */
  private <T> Optional<T> send(String method, String url, byte[] body, Reader<T> reader) {
    for (int attempt = 1; ; attempt++) {
      String failure;
      boolean mayPass = true;
      try {
        HttpURLConnection connection = open(method, URI.create(url), body);
        int status = connection.getResponseCode();
        if (status / 100 == 2) {
          return Optional.of(read(connection, reader));
        }
        String code = errorCode(connection);
        if (status == 404 && !code.equals("NoSuchBucket")) {
          return Optional.empty();
        }
        failure = ("the bucket refuses requests: HTTP " + status + " " + code).strip();
        mayPass = status >= 500 || status == 429;
      } catch (SocketTimeoutException silent) {
        failure = "the bucket did not respond within " + silence.toSeconds() + " s";
        mayPass = false;
      } catch (UnknownHostException unknown) {
        failure = "cannot resolve the name of the bucket's server: " + unknown.getMessage();
      } catch (IOException broken) {
        failure = "cannot reach the bucket: " + broken.getMessage();
      }
      if (!mayPass || attempt == ATTEMPTS) {
        doubt();
        throw new BucketFailure(failure);
      }
      try {
        Thread.sleep(silence.dividedBy(15).multipliedBy(attempt));
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new BucketFailure(failure);
      }
    }
  }

  private HttpURLConnection open(String method, URI url, byte[] body) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(tls.orElseThrow());
    }
    connection.setRequestMethod(method);
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout((int) silence.toMillis());
    connection.setReadTimeout((int) silence.toMillis());
    signature.headers(method, url, body, Instant.now()).forEach(connection::setRequestProperty);
    if (method.equals("PUT")) {
      // A bucket with Object Lock requires it.
      connection.setRequestProperty(
          "Content-MD5", Base64.getEncoder().encodeToString(Sha256.algorithm("MD5").digest(body)));
      connection.setDoOutput(true);
      try (OutputStream out = connection.getOutputStream()) {
        out.write(body);
      }
    }
    return connection;
  }

  /** A download that breaks off must not look like a damaged object. */
  private static <T> T read(HttpURLConnection connection, Reader<T> reader) throws IOException {
    AtomicLong count = new AtomicLong();
    try (InputStream body =
        new FilterInputStream(connection.getInputStream()) {
          @Override
          public int read(byte[] buffer, int offset, int length) throws IOException {
            int read = super.read(buffer, offset, length);
            count.addAndGet(Math.max(0, read));
            return read;
          }
        }) {
      T result = reader.read(body);
      if (count.get() < connection.getContentLengthLong()) {
        throw new IOException("the response is truncated");
      }
      return result;
    }
  }

  /** The rest of the response may quote the access key. */
  private static String errorCode(HttpURLConnection connection) throws IOException {
    try (InputStream body = connection.getErrorStream()) {
      return body == null
          ? ""
          : element(new String(body.readNBytes(1 << 16), UTF_8), "Code")
              .filter(code -> code.matches("\\w+"))
              .orElse("");
    }
  }

  private static Optional<String> element(String xml, String name) {
    int start = xml.indexOf("<" + name + ">") + name.length() + 2;
    int end = xml.indexOf("</" + name + ">");
    return end > start ? Optional.of(xml.substring(start, end)) : Optional.empty();
  }
}
