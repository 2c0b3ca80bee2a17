package dev.mainstay.ssh.mina;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.sshd.agent.common.AbstractAgentProxy;
import org.apache.sshd.common.util.buffer.Buffer;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;

/**
 * Mutable: a connection to the user's SSH agent over its Unix socket, with one request at a time.
 * Each message is preceded by its length in four bytes (draft-ietf-sshm-ssh-agent). MINA's own
 * agent client needs native code; this class needs only the JDK.
 */
final class UnixAgent extends AbstractAgentProxy {
  private static final int MAX_MESSAGE = 1 << 20;

  private final SocketChannel socket;
  private volatile boolean asked;

  private UnixAgent(SocketChannel socket) {
    super(null);
    this.socket = socket;
  }

  /** A connection to the agent at {@code socket}; empty where there is none. */
  static Optional<UnixAgent> connect(Path socket) {
    try {
      return Optional.of(new UnixAgent(SocketChannel.open(UnixDomainSocketAddress.of(socket))));
    } catch (IOException | IllegalArgumentException nobody) {
      return Optional.empty();
    }
  }

  /** Whether it was asked for something that it has not answered yet. */
  boolean isAsked() {
    return asked;
  }

  /** Takes as long as the agent does, which may ask a person; {@link #close} ends it. */
  @Override
  protected synchronized Buffer request(Buffer request) throws IOException {
    asked = true;
    try {
      return exchange(request);
    } finally {
      asked = false;
    }
  }

  private Buffer exchange(Buffer request) throws IOException {
    ByteBuffer out = ByteBuffer.wrap(request.array(), request.rpos(), request.available());
    while (out.hasRemaining()) {
      socket.write(out);
    }
    int length = read(Integer.BYTES).getInt();
    if (length <= 0 || length > MAX_MESSAGE) {
      throw new IOException(
          "the SSH agent sent a response with an invalid length of " + length + " bytes");
    }
    return new ByteArrayBuffer(read(length).array());
  }

  private ByteBuffer read(int length) throws IOException {
    ByteBuffer in = ByteBuffer.allocate(length);
    while (in.hasRemaining()) {
      if (socket.read(in) < 0) {
        throw new IOException("the SSH agent closed the connection");
      }
    }
    return in.flip();
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException gone) {
      // it is closed all the same
    }
  }
}
