package dev.mainstay.ssh.mina;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Mutable: a running ProxyCommand. MINA only connects to sockets, so the command's standard input
 * and output are offered on a loopback port that accepts one connection.
 */
final class ProxyProcess implements Closeable {
  private static final int KEPT_ERROR_CHARS = 1000;
  private static final Duration LAST_WORDS = Duration.ofMillis(500);

  private final ServerSocket listener;
  private final Process process;
  private final StringBuilder errors = new StringBuilder();
  private final Thread errorReader;

  ProxyProcess(String line) throws IOException {
    listener = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
    try {
      process = new ProcessBuilder("/bin/sh", "-c", "exec " + line).start();
    } catch (IOException notStarted) {
      listener.close();
      throw notStarted;
    }
    errorReader = start(this::readErrors);
    start(this::relay);
  }

  int port() {
    return listener.getLocalPort();
  }

  /** The end of what the command printed on standard error. Call it after {@link #close}. */
  String errors() throws InterruptedException {
    errorReader.join(LAST_WORDS);
    synchronized (errors) {
      return errors.toString().strip().replaceAll("\\s*\\R", "; ");
    }
  }

  // platform threads: reading a pipe would block the carrier of a virtual thread
  private static Thread start(Runnable work) {
    return Thread.ofPlatform().daemon().name("proxy-command").start(work);
  }

  private void relay() {
    try (listener;
        Socket socket = listener.accept()) {
      listener.close();
      socket.setTcpNoDelay(true);
      InputStream fromClient = socket.getInputStream();
      start(() -> copy(fromClient, process.getOutputStream()));
      copy(process.getInputStream(), socket.getOutputStream());
    } catch (IOException closed) {
      // the login was given up before it connected
      process.destroy();
    }
  }

  private static void copy(InputStream from, OutputStream to) {
    byte[] buffer = new byte[32 * 1024];
    try (to) {
      for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
        to.write(buffer, 0, count);
        to.flush();
      }
    } catch (IOException ended) {
      // the session notices that its connection is closed
    }
  }

  private void readErrors() {
    byte[] buffer = new byte[1024];
    try (InputStream in = process.getErrorStream()) {
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        synchronized (errors) {
          errors.append(new String(buffer, 0, count, StandardCharsets.UTF_8));
          errors.delete(0, Math.max(0, errors.length() - KEPT_ERROR_CHARS));
        }
      }
    } catch (IOException ended) {
      // what was read so far is kept
    }
  }

  @Override
  public void close() throws IOException {
    // through the handle, which leaves standard error open for errors()
    process.toHandle().destroy();
    listener.close();
  }
}
