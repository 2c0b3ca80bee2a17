package dev.mainstay.playground;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** An Ed25519 key pair in OpenSSH files. The private key has no passphrase and has mode 0600. */
record KeyPair(Path file) {

  /** The pair in {@code file} and {@code file.pub}, made where it is not there. */
  static KeyPair provide(Path file, String comment) {
    KeyPair pair = new KeyPair(file);
    if (!Files.exists(pair.publicFile())) {
      LocalFiles.createDirectories(Objects.requireNonNull(file.getParent()));
      LocalFiles.deleteIfExists(file);
      Command.must(
          "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", file.toString());
    }
    return pair;
  }

  private Path publicFile() {
    return file.resolveSibling(file.getFileName() + ".pub");
  }

  String privateKey() {
    return LocalFiles.read(file);
  }

  /** {@code ssh-ed25519 AAAA... comment}. */
  String publicKey() {
    return LocalFiles.read(publicFile()).strip();
  }

  /** {@code ssh-ed25519 AAAA...}. */
  String withoutComment() {
    return publicKey().replaceFirst("^(\\S+ \\S+).*", "$1");
  }

  void delete() {
    LocalFiles.deleteIfExists(publicFile());
    LocalFiles.deleteIfExists(file);
  }
}
