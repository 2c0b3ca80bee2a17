package dev.mainstay.controller.acme;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StoredCertificateTest {
  private static final Map<String, String> SERVERS =
      Map.of(
          "production", "https://acme-v02.api.letsencrypt.org/directory",
          "staging", "https://acme-staging-v02.api.letsencrypt.org/directory",
          "other", "https://acme.example.test/directory",
          "unknown", "");

  @ParameterizedTest
  @CsvSource({
    "production, production, 60",
    "production, staging, 90",
    "unknown, staging, 90",
    "production, other, 60",
    "staging, staging, 60",
    "staging, production, 0",
    "unknown, production, 0"
  })
  void aCertificateThatWorksStaysForAsLongAsItCan(String issuer, String wanted, long day) {
    StoredCertificate stored =
        new StoredCertificate(new IssuedCertificate(0, 90), SERVERS.getOrDefault(issuer, ""));
    assertThat(
            LongStream.range(0, 100)
                .filter(now -> stored.isDue(SERVERS.getOrDefault(wanted, ""), now))
                .min())
        .hasValue(day);
  }
}
