@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Live
@param Frame frame
@param Live view
@template.layout(frame = frame, title = "Timeline", body = @`
  @template.parts.live(view = view)
`)
