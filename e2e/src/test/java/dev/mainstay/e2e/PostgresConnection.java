package dev.mainstay.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Mutable: a session of the user {@code postgres}, without TLS or a password. Unlike psql, it needs
 * no installation and has a timeout for each response. Do not use it after an exception.
 */
final class PostgresConnection {
  private static final int PROTOCOL_3 = 3 << 16;

  /** A row starts with the number of its columns and the length of the first one. */
  private static final int ROW_HEADER = Short.BYTES + Integer.BYTES;

  private final Socket socket;
  private final DataInputStream in;

  /** Logs in. The caller sets the socket's timeout, and closes it. */
  PostgresConnection(Socket socket) throws IOException {
    this.socket = socket;
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    byte[] login = "user\0postgres\0\0".getBytes(UTF_8);
    int length = 2 * Integer.BYTES + login.length;
    exchange(ByteBuffer.allocate(length).putInt(length).putInt(PROTOCOL_3).put(login).array());
  }

  /** Returns after the commit. A result must have one column, and no nulls. */
  List<String> query(String sql) throws IOException {
    byte[] text = (sql + "\0").getBytes(UTF_8);
    int length = Integer.BYTES + text.length;
    return exchange(
        ByteBuffer.allocate(1 + length).put((byte) 'Q').putInt(length).put(text).array());
  }

  private List<String> exchange(byte[] request) throws IOException {
    socket.getOutputStream().write(request);
    List<String> rows = new ArrayList<>();
    while (true) {
      int type = in.readUnsignedByte();
      byte[] body = new byte[in.readInt() - Integer.BYTES];
      in.readFully(body);
      if (type == 'Z') {
        return rows;
      }
      // If the wait for a synchronous standby is canceled, the commit succeeds with a warning.
      if (type == 'E' || (type == 'N' && new String(body, UTF_8).contains("VWARNING\0"))) {
        throw new IOException(new String(body, UTF_8).replace('\0', ' '));
      }
      if (type == 'D') {
        rows.add(new String(body, ROW_HEADER, body.length - ROW_HEADER, UTF_8));
      }
    }
  }
}
