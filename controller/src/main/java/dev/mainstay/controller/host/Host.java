package dev.mainstay.controller.host;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The master that the controller runs on. Each method blocks for a limited time, and throws an
 * unchecked exception if it fails.
 */
public interface Host {
  /** What the local etcd member reports. */
  enum EtcdHealth {
    HEALTHY,
    NO_LEADER,
    UNKNOWN
  }

  /** Milliseconds on a clock that setting the time does not affect. */
  long uptime();

  Instant now();

  void log(String line);

  /** Whether this host has joined the cluster as a master. */
  boolean hasJoined();

  /** All other nodes. */
  List<Peer> peers();

  /** The short names of all masters, including this one. */
  List<String> masters();

  /** Makes the kernel record the packets from {@code addresses}, unless it does so already. */
  void recordPackets(Set<String> addresses);

  /**
   * The milliseconds since the last packet from each address. An address is missing if nothing has
   * arrived for a day, since the boot, or since a reload of the firewall.
   */
  Map<String, Long> packetAges();

  /** The round trip in milliseconds that the kernel has measured; 0 if it knows none. */
  long roundTrip(String address);

  /** The address that the cluster has for this master, if no local interface has it. */
  Optional<String> missingOwnAddress();

  /** Deletes an API server's own record in etcd, from which its endpoint would be restored. */
  void forgetApiServer(String address);

  /** Runs the user's fence script, and returns its exit status. */
  int runFenceScript(Peer node);

  EtcdHealth etcdHealth();

  /** Restarts the kubelet if a control plane component is not running, and returns its name. */
  Optional<String> restartKubeletForStoppedComponent();

  Memory load();

  void save(Memory memory);
}
