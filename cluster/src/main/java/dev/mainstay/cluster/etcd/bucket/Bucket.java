package dev.mainstay.cluster.etcd.bucket;

import dev.mainstay.bundle.download.Network;
import dev.mainstay.controller.volumes.bucket.SignatureV4;
import dev.mainstay.model.BucketSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Lists and reads the objects in the backup bucket from the control machine, which never changes
 * them. Names do not include the bucket's prefix. Methods throw {@link Failure.Failed} with {@link
 * BucketError#BUCKET_ACCESS_DENIED} or {@link BucketError#BUCKET_UNAVAILABLE}.
 */
public final class Bucket implements AutoCloseable {
  /** A plan waits this long for a server that is down. */
  private static final Duration CONNECT = Duration.ofSeconds(5);

  private static final int LONGEST_TEXT = 4 * 1024 * 1024;
  private static final int BUFFER = 256 * 1024;

  /** The errors that every other client would get with the same settings. */
  private static final Set<String> WRONG_SETTINGS =
      Set.of(
          "AuthorizationHeaderMalformed",
          "InvalidAccessKeyId",
          "NoSuchBucket",
          "PermanentRedirect",
          "SignatureDoesNotMatch");

  private final BucketAccess access;
  private final BucketSpec spec;
  private final Clock clock;
  private final Network network;
  private final HttpClient client;

  /** Reads the credentials, but does not connect yet. */
  public Bucket(BucketSpec spec, Clock clock) {
    this(new BucketAccess(spec), clock);
  }

  public Bucket(BucketAccess access, Clock clock) {
    this.access = access;
    this.spec = access.spec();
    this.clock = clock;
    Map<String, String> environment = new HashMap<>(System.getenv());
    spec.ca().ifPresent(file -> environment.put("SSL_CERT_FILE", file.toString()));
    this.network = Network.of(environment);
    this.client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(network.tls())
            .proxy(network.proxies())
            .connectTimeout(CONNECT)
            .build();
  }

  /** Checks that the credentials can list the bucket. */
  public void check() throws InterruptedException {
    page("list-type=2&max-keys=1&prefix=" + SignatureV4.encoded(spec.prefix()), Optional.empty());
  }

  /** The names of the objects that start with {@code start}. */
  public List<String> list(String start) throws InterruptedException {
    return list("", start, "Key");
  }

  /** The directories in {@code parent}, which is empty or ends with a slash. So do their names. */
  public List<String> directories(String parent) throws InterruptedException {
    return list("delimiter=%2F&", parent, "Prefix").stream()
        .filter(name -> name.length() > parent.length() && name.endsWith("/"))
        .toList();
  }

  private List<String> list(String options, String start, String element)
      throws InterruptedException {
    List<String> names = new ArrayList<>();
    Optional<String> token = Optional.empty();
    do {
      String page =
          page(options + "list-type=2&prefix=" + SignatureV4.encoded(spec.prefix() + start), token);
      elements(page, element).stream()
          .filter(key -> key.startsWith(spec.prefix()))
          .forEach(key -> names.add(key.substring(spec.prefix().length())));
      token = elements(page, "NextContinuationToken").stream().findFirst();
    } while (token.isPresent());
    return names;
  }

  private String page(String query, Optional<String> token) throws InterruptedException {
    String continuation =
        token.map(its -> "continuation-token=" + SignatureV4.encoded(its) + "&").orElse("");
    return text(spec.bucketUrl() + "?" + continuation + query)
        .filter(page -> page.contains("<ListBucketResult"))
        .orElseThrow(() -> unavailable("the response is not an S3 listing"));
  }

  /** The URL of the object {@code name}, which must not need escaping. */
  public String url(String name) {
    return spec.url() + "/" + name;
  }

  /** The content of a small object; empty if it does not exist. */
  public Optional<String> read(String name) throws InterruptedException {
    return text(url(name));
  }

  /**
   * Writes an object to {@code out}.
   *
   * @throws IOException only if writing fails
   */
  public void download(String name, OutputStream out) throws IOException, InterruptedException {
    try (InputStream in =
        get(url(name)).orElseThrow(() -> unavailable(name + " no longer exists"))) {
      for (byte[] part = next(in, BUFFER); part.length > 0; part = next(in, BUFFER)) {
        out.write(part);
      }
    }
  }

  private byte[] next(InputStream in, int most) {
    try {
      return in.readNBytes(most);
    } catch (IOException broken) {
      throw unavailable(broken);
    }
  }

  private Optional<String> text(String url) throws InterruptedException {
    return get(url).map(this::text);
  }

  private String text(InputStream body) {
    try (body) {
      return new String(body.readNBytes(LONGEST_TEXT), StandardCharsets.UTF_8);
    } catch (IOException broken) {
      throw unavailable(broken);
    }
  }

  /** Whether the credentials may delete objects. It tries one that does not exist. */
  public boolean allowsDeletion() throws InterruptedException {
    HttpResponse<InputStream> response = send("DELETE", url("access-check-" + UUID.randomUUID()));
    String body = text(network.guarded(response.body()));
    int status = response.statusCode();
    if (status >= 500 || status == 429) {
      throw unavailable("HTTP " + status);
    }
    return status / 100 == 2 || elements(body, "Code").contains("NoSuchKey");
  }

  private HttpResponse<InputStream> send(String method, String url) throws InterruptedException {
    URI uri = URI.create(url);
    HttpRequest.Builder request = HttpRequest.newBuilder(uri).timeout(network.answer());
    if (method.equals("DELETE")) {
      request.DELETE();
    }
    new SignatureV4(access.accessKey(), access.secretKey(), spec.signingRegion())
        .headers(method, uri, new byte[0], clock.instant())
        .forEach(request::header);
    try {
      return client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
    } catch (IOException broken) {
      throw unavailable(broken);
    }
  }

  private Optional<InputStream> get(String url) throws InterruptedException {
    HttpResponse<InputStream> response = send("GET", url);
    InputStream body = network.guarded(response.body());
    if (response.statusCode() == 200) {
      return Optional.of(body);
    }
    // The rest of the response may quote the access key.
    String code =
        elements(text(body), "Code").stream()
            .filter(its -> its.matches("\\w+"))
            .findFirst()
            .orElse("");
    if (code.equals("NoSuchKey")) {
      return Optional.empty();
    }
    String reason = ("HTTP " + response.statusCode() + " " + code).strip();
    if (WRONG_SETTINGS.contains(code)) {
      throw new Failure.Failed(
          BucketError.BUCKET_ACCESS_DENIED,
          spec.url().toString(),
          "the server rejects the bucket's settings: " + reason,
          "Check that the bucket exists, and check the URL, the region and the credentials in `"
              + access.section()
              + "`.");
    }
    throw unavailable(reason);
  }

  private Failure unavailable(IOException cause) {
    return unavailable(
        cause instanceof ConnectException ? "the connection failed" : FileErrors.reason(cause));
  }

  private Failure unavailable(String reason) {
    return new Failure.Failed(
        BucketError.BUCKET_UNAVAILABLE,
        spec.url().toString(),
        "cannot read the backup bucket from this machine: " + reason,
        "Check that the server is reachable, and that the credentials in `%1$s` have permission to list and read objects. If the server has a private CA, set `%1$s.ca`."
            .formatted(access.section()));
  }

  /** The texts of the XML elements {@code name}. The ones that matter here contain no entities. */
  private static List<String> elements(String xml, String name) {
    return Pattern.compile("<" + name + ">([^<]+)<")
        .matcher(xml)
        .results()
        .map(element -> element.group(1))
        .toList();
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
