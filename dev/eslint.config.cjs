// The rules for the script of the server's pages. TypeScript checks its names and types.
module.exports = [require("@eslint/js").configs.recommended, {rules: {"no-undef": "off"}}];
