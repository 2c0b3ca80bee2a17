package dev.mainstay.ssh.names;

import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NameResolver;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.config.Destination;
import dev.mainstay.ssh.config.Destinations;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/**
 * Resolves the names of nodes. For each name, the first source that has an address wins:
 *
 * <ol>
 *   <li>its HostName in ssh_config, or the name itself, resolved on the control machine
 *   <li>the host itself, if it is reached through a proxy or a tunnel
 *   <li>the address that it had last, with a warning
 * </ol>
 *
 * @param transport opens logins, which this closes; empty where no host may be contacted and
 *     nothing may be written
 */
public record NodeNames(
    Path clusterFile, Destinations destinations, Optional<Function<ClusterHome, Hosts>> transport)
    implements NameResolver {
  private static final int WINDOW = 32;

  @Override
  public Map<NodeName, Answer> resolve(ClusterName cluster, List<Query> queries) {
    ClusterHome home = ClusterHome.beside(clusterFile, cluster);
    Map<NodeName, Answer> answers = inParallel(queries, this::lookUp);
    List<Query> indirect =
        queries.stream()
            .filter(query -> !isResolved(answers, query) && isIndirect(destination(query)))
            .toList();
    if (!indirect.isEmpty() && transport.isPresent()) {
      try (Hosts hosts = transport.get().apply(home)) {
        answers.putAll(
            inParallel(
                indirect,
                query -> AskHost.forAddress(hosts, query, destination(query).hostName())));
      }
    }
    return withLastAddresses(home, queries, answers);
  }

  private Destination destination(Query query) {
    return destinations.of(query.name(), query.ssh());
  }

  private Answer lookUp(Query query) {
    String hostName = destination(query).hostName();
    List<Address> found = NameResolver.lookUp(hostName);
    List<Address> usable = found.stream().filter(address -> !address.isLoopback()).toList();
    if (!usable.isEmpty()) {
      return Answer.of(usable);
    }
    String name =
        hostName.equalsIgnoreCase(query.name())
            ? query.name()
            : query.name() + " (HostName " + hostName + ")";
    return new Answer(
        List.of(),
        name + (found.isEmpty() ? " cannot be resolved" : " resolves to a loopback address"),
        "");
  }

  private static boolean isIndirect(Destination destination) {
    return destination.proxy().isPresent()
        || !NameResolver.lookUp(destination.hostName()).isEmpty();
  }

  private static boolean isResolved(Map<NodeName, Answer> answers, Query query) {
    Answer answer = answers.get(query.node());
    return answer != null && !answer.addresses().isEmpty();
  }

  private Map<NodeName, Answer> withLastAddresses(
      ClusterHome home, List<Query> queries, Map<NodeName, Answer> answers) {
    LastAddresses cache = new LastAddresses(home.addresses());
    Map<String, List<Address>> before = cache.read();
    Map<String, List<Address>> now = new HashMap<>();
    Map<NodeName, Answer> complete = new HashMap<>();
    for (Query query : queries) {
      Answer answer =
          withLast(
              answers.getOrDefault(query.node(), Answer.of(List.of())),
              before.getOrDefault(query.name(), List.of()));
      complete.put(query.node(), answer);
      if (!answer.addresses().isEmpty()) {
        now.put(query.name(), answer.addresses());
      }
    }
    if (transport.isPresent() && !now.isEmpty() && !now.equals(before) && cache.write(now)) {
      home.keepOutOfGit();
    }
    return complete;
  }

  /** An additional DNS record must not move a node, so addresses keep their earlier order. */
  private static Answer withLast(Answer answer, List<Address> last) {
    if (answer.addresses().isEmpty()) {
      return last.isEmpty()
          ? answer
          : new Answer(
              last,
              answer.problem() + "; using the node's last known address " + last.getFirst(),
              answer.advice());
    }
    List<Address> ordered = new ArrayList<>(last);
    ordered.retainAll(answer.addresses());
    answer.addresses().stream().filter(one -> !last.contains(one)).forEach(ordered::add);
    return Answer.of(ordered);
  }

  private interface Lookup {
    Answer of(Query query) throws InterruptedException;
  }

  // platform threads: the system's resolver blocks the carrier of a virtual thread
  private static Map<NodeName, Answer> inParallel(List<Query> queries, Lookup lookup) {
    try (ExecutorService pool = Executors.newFixedThreadPool(WINDOW)) {
      List<Future<Answer>> futures =
          pool.invokeAll(
              queries.stream().<Callable<Answer>>map(query -> () -> lookup.of(query)).toList());
      Map<NodeName, Answer> answers = new HashMap<>();
      for (int i = 0; i < queries.size(); i++) {
        answers.put(queries.get(i).node(), futures.get(i).get());
      }
      return answers;
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof Failure failure
          ? failure
          : new IllegalStateException(failed.getCause());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CancellationException();
    }
  }
}
