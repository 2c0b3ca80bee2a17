@import dev.mainstay.operations.json.ProblemJson
@import dev.mainstay.server.health.RootCause
@import dev.mainstay.server.pages.Frame
@import java.util.List
@param List<ProblemJson> problems
@param Frame frame = dev.mainstay.server.pages.Frame.ANONYMOUS
@template.parts.causes(frame = frame, causes = RootCause.of(problems))
