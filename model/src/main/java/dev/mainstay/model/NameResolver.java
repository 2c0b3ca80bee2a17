package dev.mainstay.model;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Finds the IP addresses of nodes that the cluster file specifies by name. */
@FunctionalInterface
public interface NameResolver {
  /** Uses the system's resolver only. It does not know ssh_config aliases. */
  NameResolver SYSTEM =
      (_, queries) ->
          queries.stream()
              .collect(Collectors.toMap(Query::node, query -> Answer.of(lookUp(query.name()))));

  /**
   * A node whose address is a name.
   *
   * @param ssh its login settings
   */
  record Query(NodeName node, String name, SshSpec ssh) {}

  /**
   * The result for one node.
   *
   * @param addresses of both IP families; empty if the name cannot be resolved
   * @param problem why there are no addresses, or a warning about them; may be empty
   * @param advice what to do about {@code problem}
   */
  record Answer(List<Address> addresses, String problem, String advice) {
    public Answer {
      addresses = List.copyOf(addresses);
    }

    public static Answer of(List<Address> addresses) {
      return new Answer(addresses, "", "");
    }
  }

  /** One answer for each query, by node. */
  Map<NodeName, Answer> resolve(ClusterName cluster, List<Query> queries);

  /** The sorted addresses of {@code host} in DNS or /etc/hosts; empty where it has none. */
  static List<Address> lookUp(String host) {
    List<Address> addresses = new ArrayList<>();
    try {
      for (InetAddress found : InetAddress.getAllByName(host)) {
        addresses.add(Address.of(found.getAddress()));
      }
    } catch (UnknownHostException unknown) {
      return List.of();
    }
    return addresses.stream().filter(Address::isOfAHost).distinct().sorted().toList();
  }
}
