package dev.mainstay.bundle.download;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the HTTPS proxy from the environment in the same way as curl, because users test their
 * proxy settings with curl.
 *
 * @see <a href="https://curl.se/docs/manpage.html#ENVIRONMENT">curl's environment variables</a>
 */
public final class Proxies extends ProxySelector {
  private static final int PORT = 1080;
  private static final int TLS_PORT = 443;

  private final Proxy proxy;
  private final String login;
  private final List<String> direct;

  private Proxies(Proxy proxy, String login, List<String> direct) {
    this.proxy = proxy;
    this.login = login;
    this.direct = List.copyOf(direct);
  }

  /**
   * The proxy of the first of {@code https_proxy}, {@code HTTPS_PROXY}, {@code all_proxy} and
   * {@code ALL_PROXY} that is not empty, but for the hosts in {@code no_proxy} or {@code NO_PROXY};
   * the JDK's settings without one.
   *
   * @throws BundleException if it is no address of an HTTP proxy
   */
  public static ProxySelector of(Map<String, String> environment) {
    String name = variable(environment);
    String setting = environment.getOrDefault(name, "").strip();
    boolean isSocks = isSocks(setting);
    // one for all is often SOCKS, which the JDK's client cannot do, and meant for other programs
    if (setting.isEmpty() || (isSocks && name.equalsIgnoreCase("all_proxy"))) {
      return ProxySelector.getDefault();
    }
    URI uri = uri(setting);
    if (isSocks || uri.getHost() == null) {
      throw new BundleException(
          BundleError.PROXY_SETTING_INVALID,
          name,
          (isSocks ? "SOCKS proxies are not supported: " : "the value is not a valid proxy URL: ")
              + setting.replaceFirst("[^/]*@", "***@"),
          "Specify an HTTP proxy as http://HOST:PORT.");
    }
    return new Proxies(
        new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(uri.getHost(), port(uri))),
        Optional.ofNullable(uri.getUserInfo()).orElse(""),
        direct(environment));
  }

  /**
   * The variables that let a Go program take the same proxy: by itself it reads upper case first,
   * takes another port where none is named, and ignores {@code all_proxy}. Empty where there is no
   * proxy, or one that Go is to judge itself.
   */
  public static Map<String, String> forGo(Map<String, String> environment) {
    String name = variable(environment);
    String setting = environment.getOrDefault(name, "").strip();
    URI uri = uri(setting);
    if (uri.getHost() == null || (isSocks(setting) && name.equalsIgnoreCase("all_proxy"))) {
      return Map.of();
    }
    String login = uri.getRawUserInfo() == null ? "" : uri.getRawUserInfo() + "@";
    String proxy = uri.getScheme() + "://" + login + uri.getHost() + ":" + port(uri);
    String direct =
        direct(environment).stream()
            // with a dot Go leaves the domain itself out
            .map(entry -> entry.replaceFirst("^\\.", ""))
            .collect(Collectors.joining(","));
    return Map.of(
        "HTTPS_PROXY", proxy, "https_proxy", proxy, "NO_PROXY", direct, "no_proxy", direct);
  }

  private static String variable(Map<String, String> environment) {
    return Stream.of("https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY")
        .filter(variable -> !environment.getOrDefault(variable, "").isBlank())
        .findFirst()
        .orElse("");
  }

  private static boolean isSocks(String setting) {
    return setting.toLowerCase(Locale.ROOT).startsWith("socks");
  }

  private static int port(URI uri) {
    int usual = "https".equalsIgnoreCase(uri.getScheme()) ? TLS_PORT : PORT;
    return uri.getPort() < 0 ? usual : uri.getPort();
  }

  private static List<String> direct(Map<String, String> environment) {
    String direct = environment.getOrDefault("no_proxy", "");
    return List.of(
        (direct.isBlank() ? environment.getOrDefault("NO_PROXY", "") : direct)
            .toLowerCase(Locale.ROOT)
            .split("[,\\s]+"));
  }

  private static URI uri(String setting) {
    try {
      return URI.create(setting.contains("://") ? setting : "http://" + setting);
    } catch (IllegalArgumentException e) {
      return URI.create("");
    }
  }

  /**
   * The header {@code Proxy-Authorization} for a request to {@code target}; empty where it needs
   * none, or goes there directly.
   */
  Optional<String> authorization(URI target) {
    return Optional.of(login)
        .filter(its -> !its.isEmpty() && select(target).contains(proxy))
        .map(its ->
            "Basic " + Base64.getEncoder().encodeToString(its.getBytes(StandardCharsets.UTF_8)));
  }

  @Override
  public List<Proxy> select(URI target) {
    return List.of(isDirect(target.getHost().toLowerCase(Locale.ROOT)) ? Proxy.NO_PROXY : proxy);
  }

  @Override
  public void connectFailed(URI target, SocketAddress address, IOException failure) {
    // The request itself fails with it.
  }

  private boolean isDirect(String host) {
    return direct.stream()
        .anyMatch(entry -> {
          String suffix = entry.replaceAll("^\\.|\\.$", "");
          return entry.equals("*")
              || (!suffix.isEmpty() && (host.equals(suffix) || host.endsWith("." + suffix)))
              || Cidr.around(entry)
                  .filter(network -> Address.parse(host).filter(network::contains).isPresent())
                  .isPresent();
        });
  }
}
