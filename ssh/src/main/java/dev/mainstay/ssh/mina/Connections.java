package dev.mainstay.ssh.mina;

import dev.mainstay.model.Failure;
import dev.mainstay.model.SshSpec;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.sshd.client.session.ClientSession;
import org.jspecify.annotations.Nullable;

/**
 * Mutable: the connections to one host, which are reopened if they are lost. One connection is
 * enough unless the server limits the sessions per connection (MaxSessions).
 */
final class Connections {
  private final Opener opener;
  private final ReentrantLock lock = new ReentrantLock();
  // read without the lock by who closes them all
  private final List<Connection> open = new CopyOnWriteArrayList<>();
  private final List<ClientSession> retired = new CopyOnWriteArrayList<>();
  private volatile @Nullable Opened latest;

  /**
   * An authenticated connection, the fingerprint of the host's key, and the keys that logged in.
   */
  record Opened(ClientSession session, String fingerprint, List<String> acceptedKeys) {}

  /** Logs in, or throws a Failure that explains why it cannot. */
  interface Opener {
    Opened open() throws InterruptedException;
  }

  Connections(Opener opener) {
    this.opener = opener;
  }

  /** Mutable: one connection and the number of sessions that its server allows on it. */
  static final class Connection {
    private final ClientSession session;
    private int used;
    private int most = Integer.MAX_VALUE;

    Connection(ClientSession session) {
      this.session = session;
    }

    ClientSession session() {
      return session;
    }

    private synchronized boolean take() {
      if (used >= most) {
        return false;
      }
      used++;
      return true;
    }

    synchronized void release() {
      used--;
    }

    /** Whether somebody else has a session on it, or waits for one. */
    synchronized boolean isInUse() {
      return used > 0;
    }

    /** Takes note that the server opens none beside those that are there. */
    synchronized void full() {
      // without any, the one before may not have ended yet at the other side
      if (used > 1) {
        most = used - 1;
      }
    }
  }

  /** The host's fingerprint; empty where nobody has logged in yet. */
  Optional<String> fingerprint() {
    return Optional.ofNullable(latest).map(Opened::fingerprint);
  }

  /** The keys of the latest login. */
  List<String> acceptedKeys() {
    return Optional.ofNullable(latest).map(Opened::acceptedKeys).orElse(List.of());
  }

  /** The account of the latest login. */
  String user() {
    Opened opened = latest;
    return opened == null ? SshSpec.DEFAULT_USER : opened.session().getUsername();
  }

  ClientSession any() throws InterruptedException {
    // another's login may take half a minute, or wait for a person: one can stop waiting for it
    lock.lockInterruptibly();
    try {
      forgetLost();
      Optional<Connection> first = open.stream().findFirst();
      return (first.isPresent() ? first.get() : another()).session();
    } finally {
      lock.unlock();
    }
  }

  /**
   * A connection with room for a session, which the caller releases; empty where all are full and
   * the server lets nobody log in once more.
   */
  Optional<Connection> withRoom() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      forgetLost();
      for (Connection one : open) {
        if (one.take()) {
          return Optional.of(one);
        }
      }
      Connection fresh = another();
      fresh.take();
      return Optional.of(fresh);
    } catch (Failure.Unreachable refused) {
      if (open.isEmpty()) {
        throw refused;
      }
      return Optional.empty();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Starts no more commands on a connection that has lost a channel. It stays open for those that
   * are running, such as the one that holds the cluster lock.
   */
  void retire(ClientSession session) {
    retired.add(session);
    open.removeIf(one -> one.session().equals(session));
  }

  private void forgetLost() {
    retired.removeIf(session -> !session.isOpen());
    open.removeIf(one -> !one.session().isOpen());
  }

  private Connection another() throws InterruptedException {
    Opened opened = opener.open();
    latest = opened;
    Connection connection = new Connection(opened.session());
    open.add(connection);
    return connection;
  }

  /** Not under the lock: whoever logs in holds it, and is ended by this. */
  void close() {
    open.forEach(one -> one.session().close(true));
    retired.forEach(session -> session.close(true));
  }
}
