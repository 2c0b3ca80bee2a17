@import dev.mainstay.server.pages.Show
@import java.util.List
<%-- A message, in which backticks mark code. --%>
@param String text
!{List<String> parts = Show.parts(text);}
<span class="text">@for(int i = 0; i < parts.size(); i++)@if(i % 2 == 1)<code>${parts.get(i)}</code>@else${parts.get(i)}@endif@endfor</span>