package dev.mainstay.endpoint;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** A real S3 server, {@code rclone serve s3}. Each subdirectory of its directory is a bucket. */
public final class S3Server implements AutoCloseable {
  public static final String ACCESS_KEY = "test-access-key";
  public static final String SECRET_KEY = "test/secret+key";

  /** A second identity, with the same secret key. */
  public static final String OTHER_ACCESS_KEY = "other-access-key";

  private static final Duration START = Duration.ofSeconds(60);

  private final Process process;
  private final String url;

  /**
   * Listens on a free port of the IPv4 address {@code address}, and returns when it is ready. Later
   * changes on the disk stay hidden for minutes. Without that cache, rclone keeps all cores busy.
   */
  public S3Server(String address, Path directory) throws IOException, InterruptedException {
    this(address, directory, OTHER_ACCESS_KEY);
  }

  /** With another second identity, the server rejects {@link #OTHER_ACCESS_KEY}. */
  public S3Server(String address, Path directory, String secondAccessKey)
      throws IOException, InterruptedException {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName(address))) {
      port = free.getLocalPort();
    }
    url = "http://" + address + ":" + port;
    process =
        new ProcessBuilder(
                program().toString(),
                "--config=/dev/null",
                "serve",
                "s3",
                directory.toString(),
                "--addr=" + address + ":" + port,
                "--auth-key=" + secondAccessKey + "," + SECRET_KEY,
                "--auth-key=" + ACCESS_KEY + "," + SECRET_KEY)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    long deadline = System.nanoTime() + START.toNanos();
    while (!accepts(address, port)) {
      if (process.waitFor(Duration.ofMillis(50)) || System.nanoTime() > deadline) {
        close();
        throw new IOException("rclone does not serve S3; the tests need version 1.65 or newer");
      }
    }
  }

  private static boolean accepts(String address, int port) {
    try (Socket socket = new Socket(address, port)) {
      return socket.isConnected();
    } catch (IOException notYet) {
      return false;
    }
  }

  /** The rclone binary on the PATH. */
  public static Path program() {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .map(directory -> Path.of(directory, "rclone"))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new AssertionError("this test needs rclone, which ./check installs"));
  }

  public String url() {
    return url;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
