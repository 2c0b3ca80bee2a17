@import dev.mainstay.server.pages.Frame
@param Frame frame
@param String path
@param String label
<a href="${path}" aria-current="${frame.path().equals(path) || frame.path().startsWith(path + "/") ? "page" : "false"}">${label}</a>
