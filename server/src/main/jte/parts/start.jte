@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.runs.RunKind
@import dev.mainstay.server.storage.Words
@import gg.jte.Content
<%-- A form that requests a run. --%>
@param Frame frame
@param RunKind kind
@param String button
@param String look = "plain"
@param String layout = "fields"
@param Content body = null
@template.parts.form(frame = frame, action = frame.base() + "/runs", button = button, look = look, layout = layout, body = @`<input type="hidden" name="kind" value="${Words.of(kind)}">${body}`)
