package dev.mainstay.bundle.download;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.BundleException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxiesTest {
  private static final URI RELEASE = URI.create("https://releases.example/v1");

  /** Variables as a shell has them: {@code a=1 b=2}. */
  private static Map<String, String> environment(String assignments) {
    Map<String, String> environment = new HashMap<>();
    for (String one : assignments.split(" ", -1)) {
      environment.put(one.substring(0, one.indexOf('=')), one.substring(one.indexOf('=') + 1));
    }
    return environment;
  }

  @ParameterizedTest
  @CsvSource({
    "HTTPS_PROXY=http://proxy.example:3128, proxy.example, 3128",
    "HTTPS_PROXY=http://proxy.example, proxy.example, 1080",
    "https_proxy=proxy.example, proxy.example, 1080",
    "https_proxy=proxy.example:80, proxy.example, 80",
    "https_proxy=https://proxy.example, proxy.example, 443",
    "https_proxy=http://lower:1 HTTPS_PROXY=http://upper:2, lower, 1",
    "https_proxy= HTTPS_PROXY=http://upper:2, upper, 2",
    "ALL_PROXY=http://all:3, all, 3",
    "all_proxy=http://all:3 HTTPS_PROXY=http://upper:2, upper, 2"
  })
  void takesTheProxyThatCurlTakes(String assignments, String host, int port) {
    assertThat(Proxies.of(environment(assignments)).select(RELEASE))
        .containsExactly(
            new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(host, port)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "NO_PROXY=.inner.example,x | https://mirror.inner.example/ | true",
        "NO_PROXY=.inner.example,x | https://inner.example/ | true",
        "NO_PROXY=.inner.example,x | https://x/ | true",
        "NO_PROXY=.inner.example,x | https://xx/ | false",
        "NO_PROXY=x no_proxy=y | https://x/ | false",
        "NO_PROXY=x no_proxy=y | https://y/ | true",
        "NO_PROXY=* | https://y/ | true",
        "no_proxy=192.0.2.0/24 | https://192.0.2.9/ | true",
        "no_proxy=192.0.2.9/24 | https://192.0.2.1:5000/ | true",
        "no_proxy=192.0.2.0/24 | https://192.0.3.9/ | false"
      })
  void goesDirectlyWhereCurlDoes(String assignments, URI target, boolean isDirect) {
    ProxySelector proxies = Proxies.of(environment("https_proxy=http://p:1 " + assignments));
    assertThat(proxies.select(target).equals(List.of(Proxy.NO_PROXY))).isEqualTo(isDirect);
  }

  @ParameterizedTest
  @CsvSource({
    "https_proxy=proxy.example HTTPS_PROXY=http://upper:2, http://proxy.example:1080, ''",
    "HTTPS_PROXY=http://a:b%40c@proxy:3 NO_PROXY=.x;y, http://a:b%40c@proxy:3, 'x,y'",
    "all_proxy=http://all:3 no_proxy=10.0.0.0/8, http://all:3, 10.0.0.0/8",
    "https_proxy=socks5://all, socks5://all:1080, ''",
    "all_proxy=socks5://all, , ",
    "http_proxy=http://other:1, , "
  })
  void goTakesTheSame(String assignments, String proxy, String direct) {
    Map<String, String> variables = Proxies.forGo(environment(assignments.replace(";", ",")));
    assertThat(variables.get("HTTPS_PROXY")).isEqualTo(proxy);
    assertThat(variables.get("https_proxy")).isEqualTo(proxy);
    assertThat(variables.get("NO_PROXY")).isEqualTo(direct);
  }

  @Test
  void givesTheProxyItsPasswordAndNobodyElse() {
    Proxies proxies =
        (Proxies)
            Proxies.of(environment("https_proxy=http://ada:p%40ss@proxy:3128 no_proxy=inner"));
    assertThat(proxies.authorization(RELEASE)).contains("Basic YWRhOnBAc3M=");
    assertThat(proxies.authorization(URI.create("https://inner/"))).isEmpty();
    assertThatThrownBy(() -> Proxies.of(Map.of("https_proxy", "socks5://ada:secret@proxy")))
        .hasMessageContaining("socks5://***@proxy")
        .message()
        .doesNotContain("secret");
  }

  @Test
  void aSocksProxyForAllProgramsIsNotForThisOne() {
    assertThat(Proxies.of(Map.of("ALL_PROXY", "socks5://127.0.0.1:1080")))
        .isSameAs(ProxySelector.getDefault());
  }

  @ParameterizedTest
  @CsvSource({
    "http://:80, the value is not a valid proxy URL: http://:80",
    "a b, the value is not a valid proxy URL: a b",
    "socks5h://p:1080, 'SOCKS proxies are not supported: socks5h://p:1080'"
  })
  void refusesWhatIsNoHttpProxy(String setting, String message) {
    assertThatThrownBy(() -> Proxies.of(Map.of("https_proxy", setting)))
        .isInstanceOf(BundleException.class)
        .hasMessageContaining("https_proxy: " + message);
  }
}
