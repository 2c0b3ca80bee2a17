@import dev.mainstay.cluster.nodes.details.NodeDetails
@import dev.mainstay.server.pages.Show
@param String label
@param NodeDetails.Space space
<dt>${label}</dt>
<dd><meter aria-label="${label}" max="${space.totalBytes()}" high="${space.totalBytes() / 100 * 85}" value="${space.usedBytes()}"></meter> ${Show.bytes(space.usedBytes())} of ${Show.bytes(space.totalBytes())} used</dd>
