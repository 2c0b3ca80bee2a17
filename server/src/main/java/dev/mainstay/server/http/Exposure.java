package dev.mainstay.server.http;

import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Where and how the server can be reached. Any address other than loopback needs TLS or a proxy.
 *
 * @param port zero for any free port
 * @param proxies the reverse proxies that terminate TLS. If there are any, other clients are
 *     rejected.
 * @param publicUrl the URL that users open, without a path; empty if it is the listener's own
 */
public record Exposure(
    Address address,
    int port,
    Optional<TlsFiles> tls,
    List<Cidr> proxies,
    Optional<String> publicUrl) {
  /** A certificate with its chain, and its private key, both in PEM format. */
  public record TlsFiles(Path certificate, Path key) {}

  public Exposure {
    proxies = List.copyOf(proxies);
    publicUrl = publicUrl.map(url -> url.replaceFirst("/$", ""));
    if (!address.isLoopback() && tls.isEmpty() && proxies.isEmpty()) {
      throw new Failure.Usage(
          ListenError.TLS_REQUIRED,
          "the console does not listen on " + address + " without TLS",
          "Pass `--tls-cert` and `--tls-key`. If a reverse proxy terminates TLS, pass its address"
              + " with `--proxy`.");
    }
    if (publicUrl.filter(url -> !url.matches("https?://[\\w.:\\[\\]-]+")).isPresent()) {
      throw new Failure.Usage(
          GeneralError.USAGE,
          "--public-url must start with https:// or http://, and must not have a path",
          "Use a value such as https://mainstay.example.com.");
    }
    if (!proxies.isEmpty() && publicUrl.filter(url -> url.startsWith("https://")).isEmpty()) {
      throw new Failure.Usage(
          ListenError.TLS_REQUIRED,
          "--proxy needs the https URL of the proxy",
          "Pass it with `--public-url`, for example https://mainstay.example.com.");
    }
  }

  /** The URL that users open, if the server listens on {@code actualPort}. */
  public String url(int actualPort) {
    String host = address.isOfAHost() || address.isLoopback() ? address.inUrl() : "localhost";
    return publicUrl.orElse((tls.isPresent() ? "https://" : "http://") + host + ":" + actualPort);
  }

  boolean isEncrypted() {
    return tls.isPresent() || !proxies.isEmpty();
  }

  boolean isProxy(Address peer) {
    return proxies.stream()
        .anyMatch(network -> network.isIpv6() == peer.isIpv6() && network.contains(peer));
  }
}
