package dev.mainstay.controller.volumes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.endpoint.S3Server;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Mutable: a proxy in front of a real S3 server, which can refuse requests or let them hang. */
final class FaultyBucket implements AutoCloseable {
  /** As a status, it means that no response comes. */
  static final int HANG = -1;

  /** Returns 0 to pass a request on, or else a status. It gets the method and the path. */
  volatile Function<String, Integer> fault = _ -> 0;

  private final S3Server server;
  private final ServerSocket listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());

  FaultyBucket(Path directory) throws IOException, InterruptedException {
    server = new S3Server("127.0.0.1", directory);
    Thread.ofVirtual().start(this::accept);
  }

  String url() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Thread.ofVirtual().start(() -> serve(client));
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  /** Each connection carries one request. Its bytes stay as they are, because they are signed. */
  private void serve(Socket client) {
    try (client) {
      InputStream in = new BufferedInputStream(client.getInputStream());
      StringBuilder head = new StringBuilder();
      for (int next; head.indexOf("\r\n\r\n") < 0 && (next = in.read()) >= 0; ) {
        head.append((char) next);
      }
      Matcher length = Pattern.compile("(?i)\ncontent-length: (\\d+)").matcher(head);
      byte[] body = in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
      int status = fault.apply(head.toString().lines().findFirst().orElse(""));
      if (status == HANG) {
        in.transferTo(OutputStream.nullOutputStream());
      } else if (status != 0) {
        String code =
            Map.of(403, "AccessDenied", 503, "ServiceUnavailable")
                .getOrDefault(status, "StorageFull");
        String error = "<Error><Code>%1$s</Code><Message>%1$s</Message></Error>".formatted(code);
        client
            .getOutputStream()
            .write(
                "HTTP/1.1 %d No\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                    .formatted(status, error.length(), error)
                    .getBytes(UTF_8));
      } else {
        try (Socket backend =
            new Socket(InetAddress.getLoopbackAddress(), URI.create(server.url()).getPort())) {
          backend
              .getOutputStream()
              .write(
                  head.toString()
                      .replaceAll("(?i)\r\nconnection: [^\r]*", "")
                      .replaceFirst("\r\n", "\r\nConnection: close\r\n")
                      .getBytes(UTF_8));
          backend.getOutputStream().write(body);
          backend.getInputStream().transferTo(client.getOutputStream());
        }
      }
    } catch (IOException gone) {
      // The client has given up.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    server.close();
  }
}
