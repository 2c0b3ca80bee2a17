package dev.mainstay.controller.own;

import dev.mainstay.controller.api.ApiException;
import dev.mainstay.controller.api.Kubernetes;
import dev.mainstay.controller.host.Host;
import dev.mainstay.controller.host.Settings;
import dev.mainstay.controller.verdict.NodeRecord;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Mutable: keeps a master with a new address from being fenced or replaced. The other etcd members
 * reject it, so it cannot renew its Lease, and tells another master's API server instead.
 */
public final class NewAddress {
  public static final long INTERVAL_MILLIS = 4000;
  private static final long REPORT_MILLIS = 10_000;

  private final Kubernetes api;
  private final Host host;
  private final Settings settings;
  private final Set<String> renewals = ConcurrentHashMap.newKeySet();
  private volatile String translated;
  private long nextReport;

  /** {@code translated} is the result of {@link #translated} in an earlier process. */
  public NewAddress(Kubernetes api, Host host, Settings settings, String translated) {
    this.api = api;
    this.host = host;
    this.settings = settings;
    this.translated = translated;
    this.nextReport = host.uptime();
  }

  /** The address at which this master has worked without having it, as behind NAT; or empty. */
  public String translated() {
    return translated;
  }

  /** Takes a renewal that this master's own API server has listed. */
  public void sawRenewal(String renewal) {
    if (renewals.size() < 3) {
      renewals.add(renewal);
    }
  }

  public void check() {
    String missing = host.missingOwnAddress().orElse("");
    if (missing.isEmpty() || missing.equals(translated)) {
      renewals.clear();
      translated = missing;
    } else if (renewals.size() >= 3) {
      translated = missing;
      host.log(
          "This master works without having its address " + missing + ", so it is behind NAT.");
    } else if (host.uptime() >= nextReport) {
      report();
    }
  }

  private void report() {
    ApiException last = null;
    for (String master : host.masters()) {
      if (master.equals(settings.node())) {
        continue;
      }
      try {
        api.annotateThrough(
            master + "." + settings.domain(),
            settings.nodeName(settings.node()),
            NodeRecord.MOVED,
            NodeRecord.MOVED_AT,
            host.now().toString());
        nextReport = host.uptime() + REPORT_MILLIS;
        return;
      } catch (ApiException failed) {
        last = failed;
      }
    }
    if (last != null) {
      throw last;
    }
  }
}
