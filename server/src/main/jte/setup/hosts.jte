@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.setup.Setup
@import dev.mainstay.server.setup.SetupStep
@param Frame frame
@param Setup view
@template.setup.step(frame = frame, hosts = view.hosts(), setup = view, step = SetupStep.HOSTS, body = @`
  @template.setup.hostsForm(frame = frame, action = view.path(SetupStep.HOSTS), hosts = view.hosts())
`)
