@import dev.mainstay.server.pages.Show
@import java.util.List
@param String title
@param String note
@param List<String> lines
@param boolean isOpen = true
<details class="diff" open="${isOpen}">
  <summary><code>${title}</code> <span class="muted">${note}</span></summary>
  @if(!lines.isEmpty())<pre>@for(String line : lines)<span class="${Show.diffTone(line)}">${line}</span>@endfor</pre>@endif
</details>
