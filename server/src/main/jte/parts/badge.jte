@import dev.mainstay.server.pages.Show
@param Enum<?> state
<span class="badge ${Show.tone(state)}">${Show.label(state)}</span>