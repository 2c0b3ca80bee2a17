package dev.mainstay.cluster.pipeline;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.NodeSpec;
import java.util.List;

/** A pure function that gives the desired files of a node, including those that must be absent. */
@FunctionalInterface
public interface NodeFiles {
  List<HostFile> of(NodeSpec node, HostFacts host);
}
