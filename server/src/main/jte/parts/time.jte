@import dev.mainstay.server.pages.Show
@import java.time.Instant
@import java.util.Optional
@param Optional<Instant> at
@param String style = "relative"
@param String missing = "–"
@if(at.isPresent())<time datetime="${at.get().toString()}" data-style="${style}">${Show.time(at.get())}</time>@else<span class="muted">${missing}</span>@endif