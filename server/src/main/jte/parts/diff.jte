@import dev.mainstay.server.pages.Show
@import java.util.List
@param String title
@param String note
@param List<String> lines
@param boolean isOpen = true
<%-- A browser takes seconds to lay out a very long diff. --%>
!{boolean isLong = lines.size() > 5000;}
<details class="diff" open="${isOpen && !isLong}">
  <summary><code>${title}</code> <span class="muted">${note}</span>@if(isLong) <span class="badge warn">Select to show ${Show.count(lines.size(), "line")}</span>@endif</summary>
  @if(!lines.isEmpty())<pre>@for(String line : lines)<span class="${Show.diffTone(line)}">${line}</span>@endfor</pre>@endif
</details>
