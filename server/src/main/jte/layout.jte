@import dev.mainstay.server.pages.Frame
@import gg.jte.Content
@param Frame frame
@param String title
@param Content body
<!doctype html>
<html lang="en">
<head>
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <meta name="color-scheme" content="light dark">
  <meta name="htmx-config" content='{"allowEval": false, "allowScriptTags": false, "includeIndicatorStyles": false, "historyEnabled": false, "attributesToSettle": [], "disableInheritance": true, "responseHandling": [{"code": "204", "swap": false}, {"code": "...", "swap": true}]}'>
  <title>${title}@if(!frame.cluster().isEmpty()) · ${frame.cluster()}@endif · Mainstay</title>
  <link rel="icon" href="/static/icon.svg">
  <link rel="stylesheet" href="/static/mainstay.css">
  <link rel="stylesheet" href="/static/monitoring.css">
  <script defer src="/static/htmx.js"></script>
  <script defer src="/static/mainstay.js"></script>
</head>
<body>
<header class="top">
  <a class="brand" href="/"><img src="/static/icon.svg" alt="" width="22" height="22"><span class="wide-only">Mainstay</span></a>
  @if(frame.user().isPresent())
    <nav aria-label="Server">
      @template.parts.tab(frame = frame, path = "/", label = "Fleet")
      @if(frame.isServerAdmin())
        @template.parts.tab(frame = frame, path = "/admin", label = "Admin")
        @template.parts.tab(frame = frame, path = "/audit", label = "Audit")
      @endif
      <a href="/account" aria-current="${frame.path().equals("/account") ? "page" : "false"}">Account<span class="wide-only">: ${frame.user().get().name()}</span></a>
      <form method="post" action="/logout"><input type="hidden" name="csrf" value="${frame.csrf()}"><button class="link">Sign out</button></form>
    </nav>
  @endif
</header>
<main>
  <p id="offline" class="notice bad" role="alert" hidden>This page cannot be refreshed, so it may be out of date. Retrying.</p>
  @if(!frame.cluster().isEmpty())
    <h1>${frame.cluster()}<span class="visually-hidden">: ${title}</span></h1>
    <nav class="tabs" aria-label="Cluster">
      <a href="${frame.base()}" aria-current="${frame.path().equals(frame.base()) ? "page" : "false"}">Overview</a>
      @template.parts.tab(frame = frame, path = frame.base() + "/nodes", label = "Nodes")
      @template.parts.tab(frame = frame, path = frame.base() + "/timeline", label = "Timeline")
      @if(frame.isPlanner())
        @template.parts.tab(frame = frame, path = frame.base() + "/change", label = "Change")
      @endif
      @template.parts.tab(frame = frame, path = frame.base() + "/runs", label = "Runs")
      @template.parts.tab(frame = frame, path = frame.base() + "/drills", label = "Drills")
      @template.parts.tab(frame = frame, path = frame.base() + "/backups", label = "Backups")
      @if(frame.hasVolumes())
        @template.parts.tab(frame = frame, path = frame.base() + "/volumes", label = "Volumes")
      @endif
      @template.parts.tab(frame = frame, path = frame.base() + "/schedules", label = "Schedules")
      @template.parts.tab(frame = frame, path = frame.base() + "/access", label = "Access")
      @if(frame.isAdmin())
        @template.parts.tab(frame = frame, path = frame.base() + "/settings", label = "Settings")
        @template.parts.tab(frame = frame, path = frame.base() + "/audit", label = "Audit")
      @endif
    </nav>
  @endif
  ${body}
</main>
</body>
</html>
