@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.setup.HostsForm
@import dev.mainstay.server.setup.Setup
@import dev.mainstay.server.setup.SetupStep
@param Frame frame
@param HostsForm view
@template.setup.step(frame = frame, hosts = view, step = SetupStep.HOSTS, body = @`
  @template.setup.hostsForm(frame = frame, action = Setup.PATH, hosts = view)
`)
