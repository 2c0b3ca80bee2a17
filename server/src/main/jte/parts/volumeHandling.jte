@import dev.mainstay.cluster.gate.VolumeHandling
@import dev.mainstay.server.pages.Frame
<%-- The option --abandon-volumes of an apply. --%>
@param Frame frame
@param VolumeHandling chosen = dev.mainstay.cluster.gate.VolumeHandling.DEFAULT
@if(frame.hasVolumes())
  <label>Volumes of removed nodes<select name="volumes">
    <option value="default">default: move them to other nodes</option>
    <option value="abandon" selected="${chosen == VolumeHandling.ABANDON}">abandon: neither move nor restore</option>
  </select></label>
@endif
