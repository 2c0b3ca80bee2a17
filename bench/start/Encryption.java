import java.lang.management.ManagementFactory;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Measures how long a new JVM takes to encrypt 800 MB, the artifacts of one host, as SSH does:
 * AES-GCM in packets of 32 KB.
 */
final class Encryption {
  private static final int PACKET = 32 * 1024;
  private static final long TOTAL = 800_000_000;

  public static void main(String[] arguments) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    SecretKeySpec key = new SecretKeySpec(new byte[32], "AES");
    byte[] packet = new byte[PACKET + 16];
    byte[] nonce = new byte[12];
    long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    int packets = (int) (TOTAL / PACKET);
    for (int i = 0; i < packets; i++) {
      nonce[11] = (byte) i;
      nonce[10] = (byte) (i >> 8);
      cipher.init(Cipher.ENCRYPT_MODE, key, new GCMParameterSpec(128, nonce));
      cipher.updateAAD(packet, 0, 4);
      cipher.doFinal(packet, 0, PACKET, packet, 0);
    }
    long end = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    System.out.printf("%.2f s%n", (end - start) / 1e9);
  }
}
