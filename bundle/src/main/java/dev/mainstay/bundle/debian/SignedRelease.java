package dev.mainstay.bundle.debian;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.download.Checksum;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.PGPSignatureList;
import org.bouncycastle.openpgp.PGPUtil;
import org.bouncycastle.openpgp.bc.BcPGPObjectFactory;
import org.bouncycastle.openpgp.bc.BcPGPPublicKeyRingCollection;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentVerifierBuilderProvider;

/**
 * A suite's {@code InRelease} file: the checksums of its indexes, with OpenPGP cleartext signatures
 * (RFC 9580, section 7). Fields are only ever read from the text that {@link #verify} checks.
 */
final class SignedRelease {
  private static final Pattern FORM =
      Pattern.compile(
          "-----BEGIN PGP SIGNED MESSAGE-----\n(?:Hash: [^\n]*\n)*\n(.*?)\n"
              + "(-----BEGIN PGP SIGNATURE-----\n.*)",
          Pattern.DOTALL);

  private final URI source;
  private final List<String> lines;
  private final String signatures;

  SignedRelease(URI source, byte[] bytes) {
    Matcher form = FORM.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
    if (!form.matches()) {
      throw new BundleException.Unreachable(
          BundleError.UNEXPECTED_SERVER_RESPONSE,
          source.toString(),
          "this is not a signed Debian Release file",
          "Check the URL of the mirror. A proxy may have responded with its own page.");
    }
    this.source = source;
    this.lines =
        form.group(1).lines().map(line -> line.replaceFirst("^- ", "").stripTrailing()).toList();
    this.signatures = form.group(2);
  }

  /** The value of a one-line field such as {@code Codename}; empty text if it is missing. */
  String field(String name) {
    return lines.stream()
        .filter(line -> line.startsWith(name + ": "))
        .map(line -> line.substring(name.length() + 2))
        .findFirst()
        .orElse("");
  }

  /** The SHA-256 of an index such as {@code main/binary-amd64/Packages.xz}. */
  Optional<Checksum> checksum(String path) {
    return lines.stream()
        .filter(line -> line.endsWith(" " + path) && line.matches(" [0-9a-f]{64} .*"))
        .map(line -> Checksum.sha256(line.substring(1, 65)))
        .findFirst();
  }

  /**
   * Requires a valid signature by one of the keys in {@code fingerprints}.
   *
   * @param keyring need not be trusted: all other keys in it are ignored
   */
  void verify(byte[] keyring, Set<String> fingerprints) {
    String reason = "the file has no valid signature from Debian's archive keys";
    try {
      List<PGPPublicKey> keys = new ArrayList<>();
      new BcPGPPublicKeyRingCollection(keyring)
          .forEach(ring -> ring.getPublicKeys().forEachRemaining(keys::add));
      for (PGPPublicKey key : keys) {
        if (fingerprints.contains(HexFormat.of().withUpperCase().formatHex(key.getFingerprint()))
            && isSignedBy(key)) {
          return;
        }
      }
    } catch (IOException | PGPException e) {
      reason = "the file's signature cannot be verified: " + e.getMessage();
    }
    throw new BundleException(
        BundleError.DEBIAN_SIGNATURE_INVALID,
        source.toString(),
        reason,
        "Use a mirror that serves Debian's archive unchanged. Alternatively, install a packaged"
            + " release of Mainstay, which includes the host tools and does not need this"
            + " download.");
  }

  private boolean isSignedBy(PGPPublicKey key) throws IOException, PGPException {
    byte[] text = String.join("\r\n", lines).getBytes(StandardCharsets.ISO_8859_1);
    BcPGPObjectFactory packets =
        new BcPGPObjectFactory(
            PGPUtil.getDecoderStream(
                new ByteArrayInputStream(signatures.getBytes(StandardCharsets.ISO_8859_1))));
    if (packets.nextObject() instanceof PGPSignatureList list) {
      for (PGPSignature signature : list) {
        if (signature.getKeyID() == key.getKeyID()) {
          signature.init(new BcPGPContentVerifierBuilderProvider(), key);
          signature.update(text);
          return signature.verify();
        }
      }
    }
    return false;
  }
}
