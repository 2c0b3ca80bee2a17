@import dev.mainstay.server.pages.Show
@import java.util.List
@param String title
@param String note
@param List<String> lines
@param boolean isOpen = true
<%-- A browser takes seconds to lay out a very long diff, so that is collapsed and has no colors. --%>
!{boolean isLong = lines.size() > 5000;}
<details class="diff" open="${isOpen && !isLong}">
  <summary><code>${title}</code> <span class="muted">${note}</span>@if(isLong) <span class="badge warn">Select to show ${Show.count(lines.size(), "line")}</span>@endif</summary>
  @if(isLong)<pre>${String.join("\n", lines)}</pre>@elseif(!lines.isEmpty())<pre>@for(String line : lines)<span class="${Show.diffTone(line)}">${line}</span>@endfor</pre>@endif
</details>
