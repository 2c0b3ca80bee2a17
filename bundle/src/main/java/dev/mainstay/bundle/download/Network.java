package dev.mainstay.bundle.download;

import java.net.ProxySelector;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLContext;

/**
 * How downloads reach the network.
 *
 * @param tls whom to trust
 * @param proxies which proxy to take
 * @param connect the longest wait for a connection
 * @param answer the longest wait for the head of an answer
 * @param stall the longest wait for the next byte of its body
 * @param pause the wait before the second try; it doubles with each further one
 * @param patience the longest that servers may ask to wait, for one file in all
 */
public record Network(
    SSLContext tls,
    ProxySelector proxies,
    Duration connect,
    Duration answer,
    Duration stall,
    Duration pause,
    Duration patience) {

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
