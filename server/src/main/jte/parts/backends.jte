@import dev.mainstay.server.nodes.NodeRow
@param NodeRow node
${node.backends().map(all -> all.stream().filter(one -> one.up()).count() + " of " + all.size() + " up").orElse("unknown")}
