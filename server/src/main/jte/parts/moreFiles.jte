<div id="new-files"></div>
<template id="new-file">
  <div class="new-file">
    <label>Path, as in cluster.yaml<input data-new-path required autocomplete="off"></label>
    @template.parts.editor(path = "new", text = "")
  </div>
</template>
<div class="wide"><button type="button" class="plain" data-add-file>Add a file</button></div>
