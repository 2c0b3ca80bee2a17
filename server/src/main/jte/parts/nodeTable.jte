@import dev.mainstay.server.nodes.NodeRow
@import dev.mainstay.server.nodes.NodesApi
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.NodePages
@import dev.mainstay.server.pages.Show
@import java.util.List
@param Frame frame
@param NodePages.TableView view
!{NodesApi.NodeList list = view.list();}
@if(list.nodes().isEmpty())
  <p class="empty">${list.total() == 0 ? "The nodes are unknown, because the cluster file has errors." : list.matching() == 0 ? "No node matches the filter." : "There are no more nodes."}</p>
@else
  <p class="muted small">${view.skip() + 1} to ${view.skip() + list.nodes().size()} of ${Show.count(list.matching(), view.filter().isEmpty() ? "node" : "matching node")}, those with problems first. Checked: @template.parts.time(at = list.checkedAt(), missing = "not yet")</p>
  @template.parts.table(label = "Nodes", columns = List.of("Node", "State", "Problems", "Role", "Address", "Ready", "Kubelet", "API servers", "Certificates"), rows = @`
    @for(NodeRow node : list.nodes())
      <tr>
        <th scope="row"><a href="${frame.base()}/nodes/${node.name()}">${node.name()}</a></th>
        <td>@template.parts.badge(state = node.state())</td>
        <td>@if(node.problems() > 0)<span class="badge warn">${node.problems()}</span>@else–@endif</td>
        <td>${node.role()} <span class="muted">${node.pool().orElse("")}</span></td>
        <td>${node.address().orElse("–")}</td>
        <td>${node.isReady().map(ready -> ready ? "yes" : "no").orElse("unknown")}</td>
        <td>${node.kubelet().orElse("unknown")}</td>
        <td>@template.parts.backends(node = node)</td>
        <td>${node.certificateDays().map(days -> days < 0 ? "expired" : Show.count(days, "day")).orElse("unknown")}</td>
      </tr>
    @endfor
  `)
@endif
<p class="actions">@if(view.skip() > 0)<a href="${frame.base()}/nodes${view.query(-1)}">Previous page</a>@endif @if(list.next().isPresent())<a href="${frame.base()}/nodes${view.query(1)}">Next page</a>@endif</p>
