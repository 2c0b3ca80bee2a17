package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SecurityReaderTest {
  private static List<Problem> problems(String settings) {
    return ClusterFile.decode(
            "name: a\nkubernetes: 1.36.3\nmasters: {m1: 192.0.2.1}\n" + settings,
            Path.of("/cluster.yaml"),
            Path.of("/"))
        .problems();
  }

  @Test
  void encryptionConflictsWithTheUsersOwnConfiguration() {
    String own = "apiServer: {encryption-provider-config: own.yaml}\n";
    assertThat(problems(own + "secrets: {encrypt: false}")).isEmpty();
    assertThat(problems(own + "secrets: {encrypt: true}"))
        .singleElement()
        .asString()
        .contains("cluster.yaml:4", "because secrets.encrypt is true");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "apiServer: {profiling: true}",
        "apiServer: {audit-log-maxage: 29}",
        "apiServer: {audit-log-path: ''}",
        "apiServer: {authorization-mode: RBAC}",
        "apiServer: {enable-admission-plugins: 'NodeRestriction,AlwaysAdmit'}",
        "scheduler: {bind-address: 0.0.0.0}",
        "kubelet: {serverTLSBootstrap: false}",
        "kubelet: {authentication: {anonymous: {enabled: true}}}",
        "kubeProxy: {metricsBindAddress: '0.0.0.0:10249'}"
      })
  void aSettingThatContradictsTheCisProfileIsAnErrorAtItsLine(String setting) {
    assertThat(problems(setting)).isEmpty();
    assertThat(problems("profile: cis\n" + setting))
        .singleElement()
        .matches(Problem::isError)
        .asString()
        .contains("cluster.yaml:5", "contradicts `profile: cis`");
  }

  @Test
  void stricterSettingsAreAcceptedWithTheCisProfile() {
    assertThat(
            problems(
                """
                profile: cis
                apiServer: {profiling: false, audit-log-maxage: 90, audit-log-path: /var/log/audit/k8s.log}
                kubelet: {serverTLSBootstrap: true}
                """))
        .isEmpty();
  }

  @Test
  void encryptMustBeABoolean() {
    assertThat(problems("secrets: {encrypt: aescbc}"))
        .singleElement()
        .asString()
        .contains("must be true or false");
  }
}
