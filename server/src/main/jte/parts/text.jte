@import dev.mainstay.server.pages.Advice
@import dev.mainstay.server.pages.Frame
<%-- A message, in which backticks mark code. With a frame, the buttons that it names are links. --%>
@param String text
@param Frame frame = dev.mainstay.server.pages.Frame.ANONYMOUS
<span class="text">@for(Advice.Part part : Advice.parts(text, frame))@if(part.isCode())<code>${part.text()}</code>@elseif(part.link().isPresent())<a href="${part.link().get()}">${part.text()}</a>@else${part.text()}@endif@endfor</span>
