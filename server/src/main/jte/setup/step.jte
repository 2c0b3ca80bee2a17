@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.setup.HostsForm
@import dev.mainstay.server.setup.Setup
@import dev.mainstay.server.setup.SetupStep
@import gg.jte.Content
<%-- The frame of each step. There is no setup before the first step is saved. --%>
@param Frame frame
@param HostsForm hosts
@param Setup setup = null
@param SetupStep step
@param Content body
!{String title = (hosts.adopts() ? "Adopt " : "Create ") + (setup == null ? "a cluster" : hosts.name());}
@template.layout(frame = frame, title = step.title() + " · " + title, body = @`
  <div class="guide">
    <div class="heading">
      <h1>${title}</h1>
      @if(setup != null)
        @template.parts.form(frame = frame, action = setup.path() + "/delete", button = "Discard", look = "link", layout = "inline asks")
      @endif
    </div>
    <nav class="tabs" aria-label="Steps">
      @for(SetupStep other : SetupStep.values())
        !{String label = (other.ordinal() + 1) + ". " + other.title();}
        @if(other == step || (setup != null && setup.allows(other)))
          @template.parts.tab(frame = frame, path = other == step ? frame.path() : setup.path(other), label = label)
        @else
          <span>${label}</span>
        @endif
      @endfor
      <span>${SetupStep.values().length + 1}. Plan</span>
    </nav>
    <section class="card">${body}</section>
  </div>
`)
