@import dev.mainstay.server.http.ErrorBody
@import dev.mainstay.server.pages.Frame
@param ErrorBody.Cause view
@template.layout(frame = Frame.ANONYMOUS, title = "Error", body = @`
  <section class="card narrow">
    <h1>${view.status() == 404 ? "Not found" : view.status() == 403 ? "Not allowed" : view.status() == 401 ? "Not signed in" : "The request failed"}</h1>
    @template.parts.error(view = view)
    <p><a href="/">Go to the fleet</a></p>
  </section>
`)
