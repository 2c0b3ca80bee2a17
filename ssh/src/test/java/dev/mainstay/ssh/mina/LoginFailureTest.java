package dev.mainstay.ssh.mina;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LoginFailureTest {
  @Test
  void onlyAMacWithoutARouteMayLackThePermissionForTheLocalNetwork() {
    assertThat(LoginFailure.localNetworkAdvice("Mac OS X", "No route to host"))
        .contains("Local Network");
    assertThat(LoginFailure.localNetworkAdvice("Mac OS X", "timeout")).isEmpty();
    assertThat(LoginFailure.localNetworkAdvice("Linux", "No route to host")).isEmpty();
  }
}
