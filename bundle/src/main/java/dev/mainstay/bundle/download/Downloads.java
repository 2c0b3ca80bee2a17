package dev.mainstay.bundle.download;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Parts;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.download.Retries.Passing;
import dev.mainstay.model.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;

/**
 * Downloads files over HTTPS.
 *
 * <ol>
 *   <li>A file from an earlier download is reused if its checksum is correct.
 *   <li>Otherwise the data is appended to NAME.part. A partial download is resumed if the server
 *       supports that.
 *   <li>A connection that breaks or stalls is reopened and the download resumes, up to five times
 *       in a row without progress. A busy server gets the delay that it requests.
 *   <li>The complete file is verified, and only then renamed to its checksum.
 *   <li>If a file that was assembled from several responses is corrupt, it is downloaded once more
 *       in one piece, because the server may have changed it in between. A corrupt file from a
 *       single response is rejected.
 * </ol>
 *
 * <p>This class follows redirects itself. The JDK's client would send a registry's token to the
 * storage that the registry redirects to, and that storage rejects such requests.
 */
public final class Downloads implements AutoCloseable {
  private static final int MOST_REDIRECTS = 10;
  private static final int SMALL = 4 << 20;
  private static final int BUFFER = 1 << 16;
  private static final Pattern RANGE = Pattern.compile("bytes (\\d+)-\\d+/(\\d+|\\*)");

  private final Network network;
  private final Path kept;
  private final HttpClient client;

  private final Upstream upstream;
  private final Consumer<String> notes;
  private final Authorizations authorizations;

  /**
   * @param upstream has the credentials of mirrors
   * @param kept an existing directory for files and for parts of them, which outlives a failure
   * @param notes is told when a server makes a download wait
   */
  public Downloads(Network network, Upstream upstream, Path kept, Consumer<String> notes) {
    this.network = network;
    this.upstream = upstream;
    this.kept = kept;
    this.notes = notes;
    this.authorizations =
        new Authorizations(upstream, (uri, headers) -> bytes(uri, headers, "a registry token"));
    // else the JDK gives no proxy a password; it looks here before its first client
    System.setProperty("jdk.http.auth.tunneling.disabledSchemes", "");
    this.client =
        HttpClient.newBuilder()
            .sslContext(network.tls())
            .proxy(network.proxies())
            .connectTimeout(network.connect())
            .followRedirects(HttpClient.Redirect.NEVER)
            .build();
  }

  /** Breaks what is still under way. */
  @Override
  public void close() {
    client.shutdownNow();
  }

  /**
   * The file at {@code uri}.
   *
   * @param what the file in a user's words
   * @return a file in the directory of kept ones, checked
   * @throws BundleException when it cannot be had, or is not what {@code checksum} says
   */
  public Path file(URI uri, Checksum checksum, String what, Parts.Part part)
      throws IOException, InterruptedException {
    Path file = kept.resolve(checksum.fileName());
    if (Files.isRegularFile(file)) {
      if (checksum.actual(file).equals(checksum.hex())) {
        part.add(Files.size(file));
        return file;
      }
      Files.delete(file);
    }
    Path unfinished = kept.resolve(checksum.fileName() + ".part");
    boolean pieced = fill(uri, unfinished, what, part);
    String actual = checksum.actual(unfinished);
    if (!actual.equals(checksum.hex()) && pieced) {
      part.add(-Files.size(unfinished));
      Files.delete(unfinished);
      fill(uri, unfinished, what, part);
      actual = checksum.actual(unfinished);
    }
    if (!actual.equals(checksum.hex())) {
      long size = Files.size(unfinished);
      Files.delete(unfinished);
      throw new BundleException(
          BundleError.DOWNLOAD_CHECKSUM_MISMATCH,
          uri.toString(),
          "the download of %s (%s bytes) has the checksum %s, but the published checksum is %s"
              .formatted(what, size, actual, checksum),
          "The download was discarded. Try again. If the error persists, a proxy or mirror is"
              + " modifying files, or the upstream file is not the one that was released.");
    }
    Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    return file;
  }

  /** The header with which a registry serves the repository of {@code manifest}. */
  Optional<String> authorization(URI manifest) throws IOException, InterruptedException {
    get(manifest, Map.of()).body().close();
    return authorizations.header(manifest);
  }

  /** The bytes of a small file: a checksum, a manifest. */
  public byte[] bytes(URI uri, Map<String, String> headers, String what)
      throws IOException, InterruptedException {
    return read(uri, headers, what).getKey();
  }

  /** The bytes of a small file, with the headers of the response. */
  Map.Entry<byte[], HttpHeaders> read(URI uri, Map<String, String> headers, String what)
      throws IOException, InterruptedException {
    return retry(
        uri,
        what,
        () -> {
          HttpResponse<InputStream> response = get(uri, headers);
          try (InputStream in = network.guarded(response.body())) {
            if (response.statusCode() != 200) {
              throw refused(uri, response, what);
            }
            byte[] bytes = in.readNBytes(SMALL + 1);
            if (bytes.length > SMALL) {
              throw new BundleException(
                  BundleError.UNEXPECTED_SERVER_RESPONSE,
                  uri.toString(),
                  what + " is larger than " + SMALL + " bytes",
                  "Check the URL.");
            }
            return Map.entry(bytes, response.headers());
          }
        });
  }

  /** Fills {@code file} to its end; returns whether more than one answer went into it. */
  private boolean fill(URI uri, Path file, String what, Parts.Part part)
      throws IOException, InterruptedException {
    if (Files.exists(file)) {
      part.add(Files.size(file));
    }
    boolean pieced = false;
    Retries retries = retries(uri);
    while (true) {
      long before = Files.exists(file) ? Files.size(file) : 0;
      pieced |= before > 0;
      try {
        append(uri, file, what, part);
        return pieced;
      } catch (IOException e) {
        if (isDiskFull(e)) {
          throw e;
        }
        if (Files.exists(file) && Files.size(file) > before) {
          retries.restart();
        }
        if (!retries.waitAfter(e)) {
          throw gaveUp(uri, what, retries, e);
        }
      }
    }
  }

  private void append(URI uri, Path file, String what, Parts.Part part)
      throws IOException, InterruptedException {
    long have = Files.exists(file) ? Files.size(file) : 0;
    Map<String, String> headers = new HashMap<>();
    if (have > 0) {
      headers.put("Range", "bytes=" + have + "-");
    }
    // A compressed transfer would have another length, and other bytes to go on from.
    headers.put("Accept-Encoding", "identity");
    HttpResponse<InputStream> response = get(uri, headers);
    try (InputStream in = network.guarded(response.body())) {
      switch (response.statusCode()) {
        case 200 -> {
          part.add(-have);
          have = 0;
        }
        case 206 -> {
          Matcher range = RANGE.matcher(response.headers().firstValue("Content-Range").orElse(""));
          if (!range.matches() || Long.parseLong(range.group(1)) != have) {
            Files.deleteIfExists(file);
            part.add(-have);
            throw new Passing("the server resumed the download at the wrong offset");
          }
        }
        case 416 -> {
          // Nothing is after what we have: it is whole, or of another file. The checksum tells.
          return;
        }
        default -> throw refused(uri, response, what);
      }
      long length = response.headers().firstValueAsLong("Content-Length").orElse(-1);
      if (length >= 0) {
        part.expect(have + length);
      }
      try (OutputStream out =
          have > 0
              ? Files.newOutputStream(file, StandardOpenOption.APPEND)
              : Files.newOutputStream(file)) {
        byte[] buffer = new byte[BUFFER];
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
          out.write(buffer, 0, read);
          part.add(read);
        }
      }
    }
  }

  /** One request, with redirects followed and a registry's question for a token answered. */
  private HttpResponse<InputStream> get(URI uri, Map<String, String> headers)
      throws IOException, InterruptedException {
    URI at = uri;
    boolean asked = false;
    for (int hops = 0; hops < MOST_REDIRECTS; hops++) {
      HttpRequest.Builder request = HttpRequest.newBuilder(at);
      request.setHeader("User-Agent", "mainstay");
      authorizations.header(at).ifPresent(its -> request.setHeader(Authorizations.HEADER, its));
      for (Map.Entry<String, String> header : headers.entrySet()) {
        // The credentials for a token service do not follow its redirects.
        if (hops == 0 || !header.getKey().equals(Authorizations.HEADER)) {
          request.setHeader(header.getKey(), header.getValue());
        }
      }
      if (network.proxies() instanceof Proxies proxies) {
        proxies.authorization(at).ifPresent(its -> request.setHeader("Proxy-Authorization", its));
      }
      HttpResponse<InputStream> response = send(request.build());
      int status = response.statusCode();
      String challenge = response.headers().firstValue("WWW-Authenticate").orElse("");
      if (status == 401 && !asked && at.getPath().matches(".*/(manifests|blobs)/.*")) {
        response.body().close();
        asked = true;
        if (authorizations.answer(at, challenge)) {
          continue;
        }
      }
      if (status < 300 || status >= 400) {
        return response;
      }
      response.body().close();
      URI target = at.resolve(response.headers().firstValue("Location").orElse(""));
      if (!"https".equals(target.getScheme()) && !at.getScheme().equals(target.getScheme())) {
        throw new BundleException.Unreachable(
            BundleError.UNEXPECTED_SERVER_RESPONSE,
            at.toString(),
            "the server redirects to " + target + ", which is not HTTPS",
            "Mainstay does not follow a redirect to a URL without TLS. Check the mirror.");
      }
      at = target;
    }
    throw new BundleException.Unreachable(
        BundleError.UNEXPECTED_SERVER_RESPONSE,
        uri.toString(),
        "the server redirects more than " + MOST_REDIRECTS + " times",
        "Check the mirror.");
  }

  /**
   * Waits for the head of the answer. A deadline of the request itself would, from JDK 26 on, count
   * the body too.
   */
  private HttpResponse<InputStream> send(HttpRequest request)
      throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<InputStream>> answer =
        client.sendAsync(request, HttpResponse.BodyHandlers.ofInputStream());
    try {
      return answer.get(network.answer().toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new Passing("no response within " + seconds(network.answer()));
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
    } finally {
      answer.cancel(true);
    }
  }

  private BundleException refused(URI uri, HttpResponse<InputStream> response, String what)
      throws IOException {
    int status = response.statusCode();
    String from =
        response.uri().equals(uri) ? "" : " (after a redirect to " + response.uri().getHost() + ")";
    Duration wait = Retries.after(response.headers());
    if (status == 429 && wait.isZero()) {
      throw new Retries.RateLimited("HTTP 429" + from);
    }
    if (status >= 500 || status == 429 || status == 408) {
      throw new Passing("HTTP " + status + from, wait);
    }
    String answer = "the request for " + what + " returned HTTP " + status + from;
    if (status == 404) {
      return new BundleException.NotFound(
          BundleError.DOWNLOAD_NOT_FOUND,
          uri.toString(),
          answer,
          upstream
              .addonKey()
              .map(key -> "Check the image's name and tag in " + key + ".")
              .orElse(
                  "Check that upstream has this release"
                      + upstream
                          .mirrorName(uri)
                          .map(name -> ", and that " + name + " serves it")
                          .orElse("")
                      + "."));
    }
    boolean isDenied = status == 401 || status == 403;
    return new BundleException.Unreachable(
        isDenied ? BundleError.DOWNLOAD_DENIED : BundleError.UNEXPECTED_SERVER_RESPONSE,
        uri.toString(),
        answer,
        isDenied
            ? "The server or a proxy denied access. "
                + upstream
                    .mirrorName(uri)
                    .map(name -> "Check the username and password of " + name)
                    .or(() ->
                        upstream
                            .addonKey()
                            .map(key -> "Check the image's name, username and password in " + key))
                    .orElse("For a mirror, check the username and password in upstream.mirrors")
                + "."
            : "Check the URL and your proxy settings.");
  }

  private Retries retries(URI uri) {
    return new Retries(network, text -> notes.accept(uri.getHost() + ": " + text));
  }

  private interface Attempt<T> {
    T run() throws IOException, InterruptedException;
  }

  private <T> T retry(URI uri, String what, Attempt<T> attempt)
      throws IOException, InterruptedException {
    Retries retries = retries(uri);
    while (true) {
      try {
        return attempt.run();
      } catch (IOException e) {
        if (!retries.waitAfter(e)) {
          throw gaveUp(uri, what, retries, e);
        }
      }
    }
  }

  private BundleException gaveUp(URI uri, String what, Retries retries, IOException last) {
    String reason = last instanceof Passing ? String.valueOf(last.getMessage()) : reason(last);
    ErrorCode code =
        switch (last) {
          case SSLHandshakeException _ -> BundleError.DOWNLOAD_TLS_FAILED;
          case Retries.RateLimited _ -> BundleError.DOWNLOAD_RATE_LIMITED;
          default -> BundleError.DOWNLOAD_FAILED;
        };
    return new BundleException.Unreachable(
        code,
        uri.toString(),
        "downloading %s %s: %s".formatted(what, retries.summary(), reason),
        advice(uri, last),
        last);
  }

  private String advice(URI uri, IOException last) {
    if (last instanceof SSLHandshakeException) {
      return "If a private CA or a proxy issued the server's certificate, add that CA to the"
          + " system's trust store, or set SSL_CERT_FILE to the path of the CA certificate.";
    }
    if (last instanceof Retries.RateLimited
        && String.valueOf(uri.getHost()).endsWith(".docker.io")) {
      return "Docker Hub limits anonymous pulls from each address per six hours. Wait, use another"
          + " network, or set a mirror for docker.io in upstream.mirrors. You can also"
          + " create the cluster with `network.policies: false` and without add-ons, and add both"
          + " later.";
    }
    String mirror =
        upstream
            .mirrorName(uri)
            .map(name -> "check " + name)
            .or(() -> upstream.addonKey().map(key -> "check the image's registry in " + key))
            .orElse("download from a mirror by setting upstream.mirrors in the cluster file");
    return (last instanceof Retries.RateLimited
            ? "Wait until the rate limit resets"
            : "Check the network and your proxy settings (HTTPS_PROXY)")
        + ", or "
        + mirror
        + ". The next run resumes the download.";
  }

  /** The JDK's client leaves some failures without words, and the cause has them. */
  private static String reason(Throwable failure) {
    if (failure instanceof SSLHandshakeException) {
      return "the TLS handshake failed: " + failure.getMessage();
    }
    if (failure instanceof UnresolvedAddressException) {
      return "the host name cannot be resolved";
    }
    if (failure.getMessage() != null) {
      return failure.getMessage();
    }
    return failure.getCause() == null ? "the connection failed" : reason(failure.getCause());
  }

  private static String seconds(Duration duration) {
    return duration.toMillis() / 1000.0 + " s";
  }

  private static boolean isDiskFull(IOException e) {
    return String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("no space left");
  }
}
