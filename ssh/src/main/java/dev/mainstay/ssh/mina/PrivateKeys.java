package dev.mainstay.ssh.mina;

import dev.mainstay.model.Failure;
import dev.mainstay.ssh.Passphrases;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.SshError;
import dev.mainstay.ssh.config.Destination.Identities;
import dev.mainstay.ssh.mina.crypto.JdkCryptography;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.sshd.common.NamedResource;
import org.apache.sshd.common.config.keys.FilePasswordProvider;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.OpenSshCertificate;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.util.buffer.ByteArrayBuffer;
import org.apache.sshd.common.util.security.SecurityUtils;

/** Mutable (reads each private key once): the key files that a login offers. */
final class PrivateKeys {
  private static final Pattern OPENSSH_KEY =
      Pattern.compile("-----BEGIN OPENSSH PRIVATE KEY-----([^-]+)-----END");
  private static final String OPENSSH_MAGIC = "openssh-key-v1\0";

  private final Passphrases passphrases;
  private final Optional<StoredKeys> stored;
  private final Map<Path, Key> read = new ConcurrentHashMap<>();
  private final Set<Path> asked = new HashSet<>();

  /**
   * A key file.
   *
   * @param pair empty if the file has a passphrase, is a public key, or contains no key
   * @param publicKey identifies the key in the agent
   * @param problem why there is no key pair
   */
  record Key(
      Path file,
      Optional<KeyPair> pair,
      Optional<PublicKey> publicKey,
      List<PublicKey> certificates,
      String problem) {
    boolean hasPassphrase() {
      return pair.isEmpty() && !file.toString().endsWith(".pub") && isEncrypted(file);
    }
  }

  PrivateKeys(Passphrases passphrases, Optional<StoredKeys> stored) {
    this.passphrases = passphrases;
    this.stored = stored;
  }

  /**
   * The keys of those files that exist, in order, each with its certificates.
   *
   * @param hasAgent whether an agent may have the private half of a key
   * @throws Failure.Unreachable if the key that the cluster file names cannot be used
   */
  List<Key> load(Identities identities, boolean hasAgent, String label) {
    boolean isRequired = identities.origin() == Identities.Origin.CLUSTER_FILE;
    if (stored.isPresent()) {
      Optional<Path> named = identities.files().stream().findFirst().filter(_ -> isRequired);
      return List.of(storedKey(stored.get(), named, label));
    }
    List<Key> keys = new ArrayList<>();
    for (Path file : identities.files()) {
      if (isRequired) {
        checkFile(file, label);
      } else if (!Files.isRegularFile(file) && !Files.isRegularFile(Path.of(file + ".pub"))) {
        continue;
      }
      Key key = read.computeIfAbsent(file, _ -> read(file, FilePasswordProvider.EMPTY));
      if (isRequired && key.pair().isEmpty() && !hasAgent && !unlock(List.of(key))) {
        throw unusable(key, label);
      }
      keys.add(withCertificates(read.getOrDefault(file, key), identities.certificates()));
    }
    return keys;
  }

  private Key storedKey(StoredKeys keys, Optional<Path> named, String label) {
    return read.computeIfAbsent(
        named.orElse(Path.of("")),
        file -> {
          KeyPair pair = parse(keys.find(named, label)).orElseThrow();
          return new Key(file, Optional.of(pair), Optional.of(pair.getPublic()), List.of(), "");
        });
  }

  /** Empty unless {@code content} is a private key without a passphrase. */
  static Optional<KeyPair> parse(Secret content) {
    try {
      return Optional.of(firstPair("key", content.reveal(), FilePasswordProvider.EMPTY));
    } catch (IOException | GeneralSecurityException | RuntimeException unusable) {
      return Optional.empty();
    }
  }

  private static KeyPair firstPair(String name, byte[] content, FilePasswordProvider password)
      throws IOException, GeneralSecurityException {
    if (new String(content, StandardCharsets.ISO_8859_1).contains("BEGIN ENCRYPTED PRIVATE KEY")) {
      JdkCryptography.enableEncryptedPkcs8();
    }
    InputStream in = new ByteArrayInputStream(content);
    Iterable<KeyPair> found =
        SecurityUtils.loadKeyPairIdentities(null, NamedResource.ofName(name), in, password);
    if (found == null || !found.iterator().hasNext()) {
      throw new IOException("it contains no private key");
    }
    return found.iterator().next();
  }

  /** Asks for the passphrase of the first of {@code keys} that needs one; true if it was right. */
  synchronized boolean unlock(List<Key> keys) {
    for (Key key : keys) {
      if (key.pair().isEmpty() && read.getOrDefault(key.file(), key).pair().isPresent()) {
        return true; // by another login meanwhile
      }
      if (key.hasPassphrase() && asked.add(key.file())) {
        Optional<Key> unlocked =
            passphrases
                .of(key.file())
                .map(Secret::reveal)
                .map(bytes -> FilePasswordProvider.of(new String(bytes, StandardCharsets.UTF_8)))
                .map(password -> read(key.file(), password))
                .filter(opened -> opened.pair().isPresent());
        if (unlocked.isPresent()) {
          read.put(key.file(), unlocked.get());
          return true;
        }
      }
    }
    return false;
  }

  static Key read(Path file, FilePasswordProvider password) {
    if (file.toString().endsWith(".pub")) {
      return new Key(file, Optional.empty(), publicKey(file), List.of(), "it is a public key");
    }
    try {
      KeyPair pair = firstPair(file.toString(), Files.readAllBytes(file), password);
      return new Key(file, Optional.of(pair), Optional.of(pair.getPublic()), List.of(), "");
    } catch (IOException | GeneralSecurityException | RuntimeException unreadable) {
      return new Key(
          file,
          Optional.empty(),
          header(file).map(Header::key).or(() -> publicKey(Path.of(file + ".pub"))),
          List.of(),
          LoginFailure.reason(unreadable));
    }
  }

  /** Certificates are short-lived and may be replaced during a run, so they are read each time. */
  private static Key withCertificates(Key key, List<Path> configured) {
    Path beside = Path.of(key.file().toString().replaceFirst("(-cert)?\\.pub$", "") + "-cert.pub");
    Optional<PublicKey> own = key.publicKey().map(UserKnownHosts::plain);
    List<PublicKey> certificates =
        Stream.concat(configured.stream(), Stream.of(beside))
            .distinct()
            .filter(Files::isRegularFile)
            .flatMap(file -> publicKey(file).stream())
            .filter(one ->
                one instanceof OpenSshCertificate certificate
                    && own.filter(its -> KeyUtils.compareKeys(its, certificate.getCertPubKey()))
                        .isPresent())
            .toList();
    return new Key(key.file(), key.pair(), own, certificates, key.problem());
  }

  static Optional<PublicKey> publicKey(Path file) {
    try {
      return Optional.ofNullable(
          PublicKeyEntry.parsePublicKeyEntry(Files.readString(file).strip())
              .resolvePublicKey(null, null, null));
    } catch (IOException | GeneralSecurityException | RuntimeException none) {
      return Optional.empty();
    }
  }

  /** The part of an OpenSSH private key that is never encrypted (PROTOCOL.key). */
  private record Header(String cipher, PublicKey key) {}

  private static Optional<Header> header(Path file) {
    try {
      Matcher armored = OPENSSH_KEY.matcher(Files.readString(file));
      if (!armored.find()) {
        return Optional.empty();
      }
      ByteArrayBuffer buffer =
          new ByteArrayBuffer(Base64.getMimeDecoder().decode(armored.group(1)));
      buffer.rpos(OPENSSH_MAGIC.length());
      String cipher = buffer.getString();
      buffer.getString(); // the key derivation function
      buffer.getBytes(); // its options
      buffer.getInt(); // the number of keys
      return Optional.of(new Header(cipher, buffer.getPublicKey()));
    } catch (IOException | RuntimeException malformed) {
      return Optional.empty();
    }
  }

  private static boolean isEncrypted(Path file) {
    try {
      return header(file).filter(its -> !its.cipher().equals("none")).isPresent()
          || Files.readString(file).contains("ENCRYPTED");
    } catch (IOException unreadable) {
      return false;
    }
  }

  private static Failure unusable(Key key, String label) {
    String file = key.file().toString();
    String advice =
        "Specify an OpenSSH private key. If the key has a passphrase, add it to the SSH agent with"
            + " `ssh-add`.";
    if (file.endsWith(".ppk")) {
      advice =
          "This is a PuTTY key. Convert it with `puttygen "
              + file
              + " -O private-openssh -o id_mainstay`.";
    } else if (file.endsWith(".pub")) {
      advice =
          "Start the SSH agent that has this key, or specify the private key by removing .pub from"
              + " the path.";
    }
    return new Failure.Unreachable(
        SshError.SSH_KEY_UNUSABLE,
        label,
        "cannot use the key " + file + ": " + key.problem(),
        advice,
        false);
  }

  private static void checkFile(Path key, String label) {
    if (!Files.isReadable(key) || Files.isDirectory(key)) {
      throw new Failure.Unreachable(
          SshError.SSH_KEY_NOT_FOUND,
          label,
          "the key file "
              + key
              + (Files.isDirectory(key) ? " is a directory" : " does not exist or cannot be read"),
          "Set ssh.key (ssh.jump.key for a jump host) to your private key file, or remove the"
              + " setting to use the SSH agent and the keys in ~/.ssh. If you passed `--ssh-key`,"
              + " correct that path.",
          false);
    }
    if (key.toString().endsWith(".pub")) {
      return;
    }
    try {
      var mode = Files.getPosixFilePermissions(key);
      if (mode.contains(PosixFilePermission.GROUP_READ)
          || mode.contains(PosixFilePermission.OTHERS_READ)) {
        throw new Failure.Unreachable(
            SshError.SSH_KEY_PERMISSIONS,
            label,
            "the key file " + key + " is readable by other users",
            "Run `chmod 600 " + key + "`.",
            false);
      }
    } catch (IOException | UnsupportedOperationException noPosix) {
      // a file system without modes: nothing to hold against the key
    }
  }
}
