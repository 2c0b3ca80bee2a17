package dev.mainstay.controller.report;

/** The kinds of work that can fail. Their words appear in metrics. */
public enum Work {
  PROBES("find unreachable nodes"),
  LEASES("check the Leases of the nodes"),
  ENDPOINTS("watch the EndpointSlices"),
  VOTE("vote on a verdict"),
  SERVICES("remove pods from their Services"),
  TAINTS("update the taints"),
  EVENTS("record an Event"),
  EVICTION("evict pods"),
  FENCING("fence a node"),
  NEW_ADDRESS("report this master's new address"),
  BACK_OFF("end the restart back-off of the control plane"),
  STORAGE("store its evidence"),
  METRICS("publish its report and its metrics");

  private final String phrase;

  Work(String phrase) {
    this.phrase = phrase;
  }

  /** Starts with a verb. */
  public String phrase() {
    return phrase;
  }
}
