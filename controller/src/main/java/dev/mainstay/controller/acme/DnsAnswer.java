package dev.mainstay.controller.acme;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The answer section of a DNS response (RFC 1035). The Java runtime of the masters has no client
 * that can query a given server.
 *
 * @param aliases the targets of its CNAME records
 */
record DnsAnswer(
    boolean isAuthoritative,
    List<InetAddress> addresses,
    List<String> aliases,
    List<String> nameservers) {
  static final short A = 1;
  static final short NS = 2;
  static final short AAAA = 28;

  private static final short CNAME = 5;
  private static final short INTERNET = 1;
  private static final short RECURSION_DESIRED = 0x0100;
  private static final int AUTHORITATIVE = 0x0400;
  private static final int HEADER_BYTES = 12;
  private static final int MAX_BYTES = 512;
  private static final int POINTER = 0xc0;
  private static final int TIMEOUT_MILLIS = 2000;

  /** Empty if {@code server} sends no valid response in time. */
  static Optional<DnsAnswer> query(InetAddress server, String name, short type) {
    short id = (short) new SecureRandom().nextInt();
    ByteBuffer query = ByteBuffer.allocate(MAX_BYTES);
    query.putShort(id).putShort(RECURSION_DESIRED).putShort((short) 1).position(HEADER_BYTES);
    for (String label : (name + ".").split("[.]", -1)) {
      query.put((byte) label.length()).put(label.getBytes(US_ASCII));
    }
    query.putShort(type).putShort(INTERNET);
    byte[] response = new byte[MAX_BYTES];
    DatagramPacket received = new DatagramPacket(response, response.length);
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.connect(server, 53);
      socket.send(new DatagramPacket(query.array(), query.position()));
      socket.receive(received);
    } catch (IOException | UncheckedIOException unreachable) {
      return Optional.empty();
    }
    return parse(ByteBuffer.wrap(response, 0, received.getLength()), id);
  }

  /** Empty unless {@code message} is a well-formed response to the query {@code id}. */
  static Optional<DnsAnswer> parse(ByteBuffer message, short id) {
    List<InetAddress> addresses = new ArrayList<>();
    List<String> aliases = new ArrayList<>();
    List<String> nameservers = new ArrayList<>();
    try {
      if (message.getShort() != id) {
        return Optional.empty();
      }
      boolean isAuthoritative = (message.getShort() & AUTHORITATIVE) != 0;
      int questions = message.getChar();
      int answers = message.getChar();
      message.position(HEADER_BYTES);
      for (int i = 0; i < questions; i++) {
        name(message);
        message.getInt(); // type and class
      }
      for (int i = 0; i < answers; i++) {
        name(message);
        short type = message.getShort();
        message.position(message.position() + 6); // class and TTL
        byte[] data = new byte[message.getChar()];
        switch (type) {
          case CNAME -> aliases.add(name(message));
          case NS -> nameservers.add(name(message));
          case A, AAAA -> {
            message.get(data);
            addresses.add(InetAddress.getByAddress(data));
          }
          default -> message.get(data);
        }
      }
      return Optional.of(new DnsAnswer(isAuthoritative, addresses, aliases, nameservers));
    } catch (BufferUnderflowException | IllegalArgumentException | IOException malformed) {
      return Optional.empty();
    }
  }

  /** Reads a name, whose end may be a pointer to an earlier name. */
  private static String name(ByteBuffer message) {
    int start = message.position();
    List<String> labels = new ArrayList<>();
    for (int length = Byte.toUnsignedInt(message.get());
        length != 0;
        length = Byte.toUnsignedInt(message.get())) {
      if (length >= POINTER) {
        int earlier = ((length - POINTER) << 8) | Byte.toUnsignedInt(message.get());
        // The limit rules out a loop.
        labels.add(name(message.duplicate().limit(start).position(earlier)));
        break;
      }
      byte[] label = new byte[length];
      message.get(label);
      labels.add(new String(label, US_ASCII));
    }
    return String.join(".", labels);
  }
}
