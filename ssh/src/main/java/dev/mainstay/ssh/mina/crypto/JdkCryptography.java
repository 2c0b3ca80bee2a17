package dev.mainstay.ssh.mina.crypto;

import java.security.Provider;
import java.security.Security;
import java.util.Optional;
import org.apache.sshd.common.util.security.AbstractSecurityProviderRegistrar;
import org.apache.sshd.common.util.security.SecurityUtils;
import org.apache.sshd.common.util.security.bouncycastle.BouncyCastleSecurityProviderRegistrar;
import org.apache.sshd.common.util.security.eddsa.generic.EdDSASupport;

/** Keeps Bouncy Castle off the usual login, because the JDK cannot archive its signed classes. */
public final class JdkCryptography extends AbstractSecurityProviderRegistrar {
  /** MINA calls this. */
  public JdkCryptography() {
    super("SunEC");
  }

  /**
   * Applies to the whole process, so only a program's entry point calls it, before any use of MINA.
   */
  public static void use() {
    System.setProperty(SecurityUtils.SECURITY_PROVIDER_REGISTRARS, JdkCryptography.class.getName());
  }

  /** MINA can decrypt a PKCS#8 key only with Bouncy Castle. */
  public static synchronized void enableEncryptedPkcs8() {
    if (!SecurityUtils.isBouncyCastleRegistered()) {
      System.setProperty(CONFIG_PROP_BASE + ".BC.supportAll", NO_OPTIONS_VALUE);
      SecurityUtils.registerSecurityProvider(new BouncyCastleSecurityProviderRegistrar());
    }
  }

  @Override
  public boolean isSupported() {
    return Security.getProvider(getName()) != null;
  }

  @Override
  public Provider getSecurityProvider() {
    return Security.getProvider(getName());
  }

  @Override
  public Optional<EdDSASupport<?, ?>> getEdDSASupport() {
    return Optional.of(new Ed25519Keys());
  }
}
