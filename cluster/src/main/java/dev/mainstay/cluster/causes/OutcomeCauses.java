package dev.mainstay.cluster.causes;

import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.hosts.HostError;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.outcomes.OutcomeError;
import dev.mainstay.model.ErrorCode;
import java.util.List;
import java.util.Set;

/**
 * Which problems explain that pods do not start or cannot connect. The first rule that matches
 * wins.
 */
final class OutcomeCauses {
  /**
   * {@code isLocal} says whether the cause must be reported at the same place as its consequence.
   */
  record Rule(Set<ErrorCode> consequences, boolean isLocal, List<ErrorCode> causes) {}

  static final List<Rule> RULES =
      List.of(
          new Rule(
              Set.of(OutcomeError.PODS_NOT_STARTING, StatusError.COMPONENT_UNHEALTHY),
              true,
              List.of(
                  OutcomeError.FILE_SYSTEM_READ_ONLY,
                  OutcomeError.POD_NETWORK_DAMAGED,
                  OutcomeError.SYSTEM_POD_FAILING)),
          new Rule(
              Set.of(OutcomeError.PODS_NOT_STARTING),
              true,
              List.of(HostError.DISK_FULL, OutcomeError.POD_ADDRESSES_EXHAUSTED)),
          new Rule(
              Set.of(
                  OutcomeError.PODS_UNREACHABLE,
                  StatusError.SERVICES_UNREACHABLE,
                  OutcomeError.DNS_FAILING),
              true,
              List.of(
                  StatusError.KERNEL_PARAMETER_CHANGED,
                  OutcomeError.POD_NETWORK_DAMAGED,
                  StatusError.POD_OUTSIDE_NETWORK,
                  OutcomeError.PODS_UNREACHABLE)),
          new Rule(
              Set.of(StatusError.SERVICES_UNREACHABLE, OutcomeError.DNS_FAILING),
              true,
              List.of(OutcomeError.SERVICE_RULES_OUTDATED, StatusError.SERVICES_UNREACHABLE)),
          new Rule(
              Set.of(OutcomeError.DNS_FAILING, OutcomeError.SYSTEM_POD_FAILING),
              true,
              List.of(StatusError.COREDNS_CRASHING)),
          new Rule(
              Set.of(OutcomeError.DNS_FAILING), true, List.of(StatusError.COMPONENT_UNHEALTHY)),
          new Rule(
              Set.of(OutcomeError.DNS_FAILING, StatusError.SERVICES_UNREACHABLE),
              false,
              List.of(ObservationError.SERVICE_PROXY_MISSING)),
          new Rule(
              Set.of(OutcomeError.DNS_FAILING),
              false,
              List.of(
                  OutcomeError.PODS_UNREACHABLE,
                  OutcomeError.POD_NETWORK_DAMAGED,
                  StatusError.SERVICES_UNREACHABLE)),
          new Rule(Set.of(OutcomeError.PODS_NOT_SCHEDULED), true, List.of(OutcomeError.NO_LEADER)));

  private OutcomeCauses() {}
}
