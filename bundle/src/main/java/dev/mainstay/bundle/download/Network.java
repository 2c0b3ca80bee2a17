package dev.mainstay.bundle.download;

import java.io.InputStream;
import java.net.ProxySelector;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLContext;

/**
 * The network settings for downloads.
 *
 * @param tls the trusted CAs
 * @param proxies selects the proxy for a URL
 * @param connect the timeout for opening a connection
 * @param answer the timeout for the response headers
 * @param stall the timeout for the next byte of the response body
 * @param pause the delay before the first retry; it doubles with each further retry
 * @param patience the longest total delay that servers may request for one file
 */
public record Network(
    SSLContext tls,
    ProxySelector proxies,
    Duration connect,
    Duration answer,
    Duration stall,
    Duration pause,
    Duration patience) {

  /** Wraps a response body, so that a read fails if no data arrives for {@link #stall}. */
  public InputStream guarded(InputStream body) {
    return new StallGuard(body, stall);
  }

  /** With the CAs that this machine trusts and the proxies that {@code environment} names. */
  public static Network of(Map<String, String> environment) {
    return new Network(
        TrustedCas.context(environment),
        Proxies.of(environment),
        Duration.ofSeconds(20),
        Duration.ofSeconds(30),
        Duration.ofSeconds(30),
        Duration.ofSeconds(1),
        Duration.ofMinutes(10));
  }
}
