package dev.mainstay.model.components;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads etcd's flag listen-metrics-urls. The kubelet's probes and Mainstay's health checks use
 * plain HTTP on 127.0.0.1:2381, and kubeadm derives the probes from the first URL. The result
 * therefore always begins with a URL that covers that address.
 */
public final class EtcdMetricsUrls {
  public static final String FLAG = "listen-metrics-urls";
  public static final String DEFAULT = "http://127.0.0.1:2381";

  private static final int HEALTH_PORT = 2381;
  private static final Set<Integer> TAKEN_PORTS =
      Set.of(2379, 2380, 6443, 7443, 7444, 7445, 7446, 10248, 10249, 10250, 10256, 10257, 10259);
  private static final Pattern URL = Pattern.compile("(https?)://(.+):([1-9][0-9]{0,4})/?");

  /** Addresses that every master has. Go listens on both IP families for either wildcard. */
  private static final Map<String, String> HOSTS =
      Map.of(
          "0.0.0.0",
          "0.0.0.0",
          "[::]",
          "0.0.0.0",
          "127.0.0.1",
          "127.0.0.1",
          "localhost",
          "127.0.0.1");

  private EtcdMetricsUrls() {}

  /** The value for etcd, with one URL for each port. */
  static String read(String text, Value at, YamlFile yaml) {
    Map<Integer, String> byPort = new LinkedHashMap<>(Map.of(HEALTH_PORT, DEFAULT));
    for (String written : text.split(",", -1)) {
      Matcher url = URL.matcher(written.strip());
      int port = url.matches() ? Integer.parseInt(url.group(3)) : 0;
      String host = port == 0 ? null : HOSTS.get(url.group(2));
      if (port == 0 || port > 65_535) {
        yaml.error(
            ClusterFileError.INVALID_LISTEN_ADDRESS,
            at,
            "\"" + written + "\" is not a URL with a port",
            "Use a URL such as http://0.0.0.0:2381.");
      } else if (host == null) {
        yaml.error(
            ClusterFileError.INVALID_LISTEN_ADDRESS,
            at,
            url.group(2) + " is not an address that every master has, such as 127.0.0.1 or 0.0.0.0",
            "To let other hosts read the metrics, use http://0.0.0.0:2381.");
      } else if (TAKEN_PORTS.contains(port)) {
        yaml.error(
            ClusterFileError.INVALID_LISTEN_ADDRESS,
            at,
            "port " + port + " is reserved for another component on the masters",
            "Choose another port.");
      } else if (port == HEALTH_PORT && url.group(1).equals("https")) {
        yaml.error(
            ClusterFileError.INVALID_LISTEN_ADDRESS,
            at,
            "port 2381 cannot serve HTTPS, because health checks use plain HTTP on that port",
            "Choose another port for HTTPS.");
      } else if (host.equals("0.0.0.0") || !byPort.containsKey(port)) {
        byPort.put(port, url.group(1) + "://" + host + ":" + port);
      }
    }
    return String.join(",", byPort.values());
  }
}
