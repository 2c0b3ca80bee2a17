@import dev.mainstay.cluster.volumes.VolumeHandling
@import dev.mainstay.server.pages.Frame
<%-- The options --move-volumes and --abandon-volumes of an apply. --%>
@param Frame frame
@param VolumeHandling chosen = dev.mainstay.cluster.volumes.VolumeHandling.DEFAULT
@if(frame.hasVolumes())
  <label>Volumes of removed nodes<select name="volumes">
    <option value="default">default: move only from deleted servers</option>
    <option value="move" selected="${chosen == VolumeHandling.MOVE}">move: also from listed nodes</option>
    <option value="abandon" selected="${chosen == VolumeHandling.ABANDON}">abandon: neither move nor restore</option>
  </select></label>
@endif
