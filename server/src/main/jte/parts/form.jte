@import dev.mainstay.server.pages.Frame
@import gg.jte.Content
<%-- A form whose error appears inside it, so that what the user has entered stays. --%>
@param Frame frame
@param String action
@param String button
@param String look = "primary"
@param String layout = "fields"
@param Content body = null
<form class="${layout}" method="post" action="${action}" hx-post="${action}" hx-target="find .outcome" hx-disabled-elt="find button.submit">
  <input type="hidden" name="csrf" value="${frame.csrf()}">
  ${body}
  <button class="submit ${look}">${button}</button>
  <div class="outcome" aria-live="polite"></div>
</form>
