package dev.mainstay.model;

import dev.mainstay.model.UpstreamSpec.Login;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How containerd connects to one registry or mirror.
 *
 * @param ca a file with the CA certificates to trust for the server
 * @param isPlainHttp whether the registry has no TLS
 */
public record RegistrySpec(
    Optional<Path> ca, Optional<Login> login, Optional<Client> client, boolean isPlainHttp) {
  /** A client certificate and its private key, both in PEM format. */
  public record Client(Path certificate, SecretSource key) {}
}
