package dev.mainstay.controller.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The part of {@link Kubernetes} that the control machine also uses, to change a verdict. */
public interface NodeApi {
  Optional<Lease> lease(String node);

  Lease change(Lease lease, Map<String, String> labels, Map<String, String> annotations);

  Optional<Node> node(String node);

  void setTaints(Node node, List<Node.Taint> taints);

  void setCondition(Node node, Condition condition);

  /** Does nothing if an Event has the same name. */
  void create(Event event);
}
