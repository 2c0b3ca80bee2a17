package dev.mainstay.endpoint;

import dev.mainstay.ssh.Channel;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

/**
 * Mutable: adapts a channel to the socket that the JDK's TLS implementation requires. That
 * implementation uses only the streams, the state and {@link #close}.
 */
final class ChannelSocket extends Socket {
  private final Channel channel;
  private volatile boolean closed;

  ChannelSocket(Channel channel) {
    this.channel = channel;
  }

  @Override
  public InputStream getInputStream() {
    return channel.in();
  }

  @Override
  public OutputStream getOutputStream() {
    return channel.out();
  }

  @Override
  public boolean isConnected() {
    return true;
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public void shutdownOutput() throws IOException {
    channel.out().close();
  }

  @Override
  public void shutdownInput() {
    close();
  }

  /** Does nothing: timeouts are set by {@link Alarm}. */
  @Override
  public void setSoTimeout(int timeout) {}

  @Override
  public void close() {
    closed = true;
    channel.close();
  }
}
