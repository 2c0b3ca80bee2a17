package dev.mainstay.ssh.mina;

import dev.mainstay.ssh.Channel;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import org.apache.sshd.client.channel.ChannelDirectTcpip;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.channel.ChannelPipedSink;
import org.apache.sshd.common.session.ConnectionService;
import org.apache.sshd.common.util.net.SshdSocketAddress;
import org.apache.sshd.core.CoreModuleProperties;

/** An SSH channel of type direct-tcpip (RFC 4254, 7.2). */
record MinaChannel(ChannelDirectTcpip channel) implements Channel {
  private static final String LOOPBACK = "127.0.0.1";

  /** Who reads slowly holds up who writes, and for as long as that takes. */
  private static final Duration NEVER = Duration.ofDays(365);

  static MinaChannel open(ClientSession session, int port, Duration deadline) throws IOException {
    ChannelDirectTcpip channel = new Forwarded(port);
    session.getService(ConnectionService.class).registerChannel(channel);
    CoreModuleProperties.WAIT_FOR_SPACE_TIMEOUT.set(channel, NEVER);

    try {
      channel.open().verify(deadline);
      return new MinaChannel(channel);
    } catch (IOException failed) {
      channel.close(false);
      throw failed;
    }
  }

  private static final class Forwarded extends ChannelDirectTcpip {
    Forwarded(int port) {
      super(new SshdSocketAddress(LOOPBACK, 0), new SshdSocketAddress(LOOPBACK, port));
    }

    /**
     * MINA only records the EOF, and would keep the reader waiting until both directions are
     * closed.
     */
    @Override
    public void handleEof() throws IOException {
      super.handleEof();
      if (getInvertedOut() instanceof ChannelPipedSink reader) {
        reader.eof();
      }
    }

    /**
     * Data can arrive while the channel closes. An exception here would close the whole SSH
     * connection.
     */
    @Override
    protected void doWriteData(byte[] data, int offset, long length) throws IOException {
      try {
        super.doWriteData(data, offset, length);
      } catch (IOException unwritable) {
        if (!isClosing()) {
          throw unwritable;
        }
      }
    }
  }

  @Override
  public InputStream in() {
    return new FilterInputStream(channel.getInvertedOut()) {
      @Override
      public int available() throws IOException {
        return Math.max(
            0, super.available()); // MINA says -1 at the end, for which the JDK's TLS spins
      }
    };
  }

  @Override
  public OutputStream out() {
    return channel.getInvertedIn();
  }

  /**
   * MINA's immediate close does not tell the host, whose sshd would run out of file descriptors.
   */
  @Override
  public void close() {
    channel.close(false);
  }
}
