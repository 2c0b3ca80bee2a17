package dev.mainstay.ssh.mina.crypto;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.crypto.KEM;
import org.apache.sshd.client.ClientBuilder;
import org.apache.sshd.common.BaseBuilder;
import org.apache.sshd.common.digest.BuiltinDigests;
import org.apache.sshd.common.digest.Digest;
import org.apache.sshd.common.kex.AbstractDH;
import org.apache.sshd.common.kex.BuiltinDHFactories;
import org.apache.sshd.common.kex.DHFactory;
import org.apache.sshd.common.kex.KeyEncapsulationMethod;
import org.apache.sshd.common.kex.KeyExchangeFactory;
import org.apache.sshd.common.kex.MontgomeryCurve;
import org.apache.sshd.common.kex.XDH;

/**
 * The key exchanges that a login offers. MINA's own list would load Bouncy Castle to test for it.
 */
public final class KeyExchanges {
  private KeyExchanges() {}

  /** The post-quantum exchange comes first. Its predecessor sntrup761 is 20 times slower. */
  public static List<KeyExchangeFactory> offered() {
    return Stream.<DHFactory>concat(
            Stream.of(new Hybrid()),
            BaseBuilder.DEFAULT_KEX_PREFERENCE.stream()
                .filter(kex ->
                    kex != BuiltinDHFactories.mlkem768x25519
                        && !kex.getName().startsWith("sntrup761")))
        .map(ClientBuilder.DH2KEX)
        .toList();
  }

  /** The X.509 encoding of these keys ends with the {@code length} bytes that SSH sends. */
  static byte[] raw(PublicKey key, int length) {
    byte[] encoded = key.getEncoded();
    return Arrays.copyOfRange(encoded, encoded.length - length, encoded.length);
  }

  private static final class Hybrid implements DHFactory, KeyEncapsulationMethod {
    @Override
    public String getName() {
      return BuiltinDHFactories.Constants.MLKEM768_25519_SHA256;
    }

    @Override
    public boolean isSupported() {
      return true;
    }

    @Override
    public boolean isGroupExchange() {
      return false;
    }

    @Override
    public AbstractDH create(Object... none) throws Exception {
      return new XDH(MontgomeryCurve.x25519, true) {
        @Override
        public KeyEncapsulationMethod getKeyEncapsulation() {
          return Hybrid.this;
        }

        @Override
        public Digest getHash() {
          return BuiltinDigests.sha256.create();
        }
      };
    }

    @Override
    public KeyEncapsulationMethod.Client getClient() {
      try {
        return new MlKem768(KeyPairGenerator.getInstance("ML-KEM-768").generateKeyPair());
      } catch (GeneralSecurityException missing) {
        throw new IllegalStateException(missing);
      }
    }

    @Override
    public KeyEncapsulationMethod.Server getServer() {
      throw new UnsupportedOperationException();
    }
  }

  /** Serves one exchange. The sizes are those of FIPS 203. */
  private record MlKem768(KeyPair pair) implements KeyEncapsulationMethod.Client {
    @Override
    public void init() {}

    @Override
    public byte[] getPublicKey() {
      return raw(pair.getPublic(), 1184);
    }

    @Override
    public int getEncapsulationLength() {
      return 1088;
    }

    @Override
    public byte[] extractSecret(byte[] encapsulated) {
      try {
        return KEM.getInstance("ML-KEM")
            .newDecapsulator(pair.getPrivate())
            .decapsulate(encapsulated)
            .getEncoded();
      } catch (GeneralSecurityException invalid) {
        throw new IllegalArgumentException(invalid);
      }
    }
  }
}
