package dev.mainstay.cluster.certificates.serving;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Gives tests in other packages the API requests of this one. */
public record ApprovalRequests(RemoteScripts remote, NodeSpec master) {
  public List<JsonNode> list() {
    return new RequestObjects(remote, master).list().orElseThrow();
  }

  public boolean approve(List<JsonNode> requests) throws InterruptedException {
    return new RequestObjects(remote, master).approve(requests);
  }
}
