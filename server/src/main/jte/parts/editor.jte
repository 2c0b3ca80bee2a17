@param String path
@param String text
<div class="editor" data-path="${path}">
  <div class="gutter" aria-hidden="true"></div>
  <%-- Browsers drop the first line break in a text area. --%>
  <textarea name="files.${path}" aria-label="${path}" wrap="off" spellcheck="false" autocapitalize="off" autocomplete="off">${"\n" + text}</textarea>
</div>
