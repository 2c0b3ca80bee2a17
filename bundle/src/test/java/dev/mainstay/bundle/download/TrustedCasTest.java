package dev.mainstay.bundle.download;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.make.FakeUpstream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TrustedCasTest {
  @Test
  void includesTheCasOfTheOperatingSystem(@TempDir Path directory) throws Exception {
    Certificate ca = FakeUpstream.certificate(directory).getCertificate("server");
    Path system =
        Files.writeString(
            directory.resolve("ca-bundle.crt"),
            "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
                .formatted(Base64.getMimeEncoder().encodeToString(ca.getEncoded())));

    assertThat(TrustedCas.all(Map.of(), List.of())).doesNotContain(ca);
    assertThat(TrustedCas.all(Map.of(), List.of(directory.resolve("missing"), system)))
        .contains(ca);
  }
}
