@import dev.mainstay.server.pages.Live
@param Live view
@if(view.every().isZero())
  <div class="live">$unsafe{view.html()}</div>
@else
  <div class="live" hx-get="${view.url()}" hx-trigger="every ${view.every().toMillis()}ms" hx-swap="outerHTML">$unsafe{view.html()}</div>
@endif
