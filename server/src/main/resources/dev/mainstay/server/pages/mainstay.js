// @ts-check
// What htmx does not do: local times, line numbers in the editor, unsent input, copying, and a warning when polling fails.
"use strict";

/** @type {[Intl.RelativeTimeFormatUnit, number][]} */
const UNITS = [["day", 86400], ["hour", 3600], ["minute", 60]];
const RELATIVE = new Intl.RelativeTimeFormat("en");

/** @param {Date} date */
function relative(date) {
  const seconds = (date.getTime() - Date.now()) / 1000;
  const unit = UNITS.find(([, length]) => Math.abs(seconds) >= length);
  return unit ? RELATIVE.format(Math.trunc(seconds / unit[1]), unit[0]) : "just now";
}

function showTimes() {
  for (const time of document.querySelectorAll("time")) {
    const date = new Date(time.dateTime);
    const style = time.dataset.style;
    const absolute = date.toLocaleString("en-GB", {dateStyle: "medium", timeStyle: style === "exact" ? "medium" : "short"});
    const text = style === "relative" ? relative(date) : style === "clock" ? date.toLocaleTimeString("en-GB") : absolute;
    time.title = absolute;
    if (time.textContent !== text) time.textContent = text;
  }
}

/** @returns {{item: HTMLElement, path: string, line: number}[]} the listed problems that have a line */
function problems() {
  return [...document.querySelectorAll("#validation li[data-where], .outcome li[data-where]")].flatMap((item) => {
    const where = item.getAttribute("data-where")?.match(/^(.*):(\d+):\d+$/);
    return where && item instanceof HTMLElement ? [{item, path: where[1], line: Number(where[2])}] : [];
  });
}

/** @returns {{path: string, gutter: Element, area: HTMLTextAreaElement}[]} */
function editors() {
  return [...document.querySelectorAll(".editor")].flatMap((editor) => {
    const gutter = editor.querySelector(".gutter");
    const area = editor.querySelector("textarea");
    return gutter && area ? [{path: editor.getAttribute("data-path") ?? "", gutter, area}] : [];
  });
}

function showLines() {
  const found = problems();
  for (const {path, gutter, area} of editors()) {
    const count = area.value.split("\n").length;
    area.rows = Math.max(10, count + 1);
    gutter.replaceChildren(...Array.from({length: count}, (_, index) => {
      const number = document.createElement("div");
      const problem = found.find((one) => one.path === path && one.line === index + 1);
      number.textContent = String(index + 1);
      if (problem) {
        number.className = problem.item.className;
        number.title = problem.item.innerText;
      }
      return number;
    }));
  }
}

/** Selects the line of a problem in its editor. @param {Element} item */
function goToLine(item) {
  const problem = problems().find((one) => one.item === item);
  const area = editors().find((editor) => editor.path === problem?.path)?.area;
  if (!problem || !area) return;
  const lines = area.value.split("\n");
  const start = lines.slice(0, problem.line - 1).reduce((sum, line) => sum + line.length + 1, 0);
  area.closest("details")?.setAttribute("open", "");
  area.setSelectionRange(start, start + (lines[problem.line - 1] ?? "").length);
  area.focus();
}

/** @param {boolean} isOffline */
function showOffline(isOffline) {
  document.getElementById("offline")?.toggleAttribute("hidden", !isOffline);
}

/** @param {Event} event */
function isPoll(event) {
  return event.target instanceof Element && event.target.matches(".live");
}

/** The fields whose unsent values survive a reload. Passwords are never stored. */
function rememberedFields() {
  return [...document.querySelectorAll(".remembers :is(textarea, input:not([type=hidden], [type=password]))")].flatMap((field) =>
    field instanceof HTMLInputElement || field instanceof HTMLTextAreaElement ? [{field, key: `${location.pathname} ${field.id || field.name}`}] : []);
}

/** @param {Element} button copies the element that its attribute data-copy names */
async function copy(button) {
  const source = document.getElementById(button.getAttribute("data-copy") ?? "");
  if (!source) return;
  getSelection()?.selectAllChildren(source);
  try {
    await navigator.clipboard.writeText(source.innerText);
    button.textContent = "Copied";
  } catch {
    button.textContent = "Press Ctrl+C to copy";
  }
}

document.addEventListener("click", ({target}) => {
  if (!(target instanceof Element)) return;
  const template = document.getElementById("new-file");
  if (target.matches("[data-add-file]") && template instanceof HTMLTemplateElement) {
    const file = document.importNode(template.content, true);
    file.querySelector("textarea")?.removeAttribute("name");
    document.getElementById("new-files")?.append(file);
    showLines();
  }
  if (target.matches("[data-copy]")) void copy(target);
  const item = target.closest("li[data-where]");
  if (item) goToLine(item);
});

document.addEventListener("input", ({target}) => {
  if (target instanceof HTMLInputElement && target.matches("[data-new-path]")) {
    const editor = target.closest(".new-file")?.querySelector(".editor");
    editor?.setAttribute("data-path", target.value);
    editor?.querySelector("textarea")?.setAttribute("name", `files.${target.value}`);
  }
  if (target instanceof HTMLTextAreaElement && target.closest(".editor")) {
    target.form?.querySelector(".outcome")?.replaceChildren();
    showLines();
  }
});

document.addEventListener("htmx:beforeRequest", (event) => {
  const form = event.target instanceof Element && event.target.matches("form.asks") ? event.target : null;
  // A hidden tab would keep the server connected to the hosts.
  if ((isPoll(event) && document.hidden) || (form && !confirm("This cannot be undone. Continue?"))) event.preventDefault();
});

document.addEventListener("htmx:beforeOnLoad", (event) => {
  const failed = /** @type {CustomEvent} */ (event).detail.xhr.status >= 400;
  showOffline(failed && isPoll(event));
  if (!failed) rememberedFields().forEach(({key}) => sessionStorage.removeItem(key));
  // Keep the last content, and keep polling.
  if (failed && isPoll(event)) event.preventDefault();
});

document.addEventListener("htmx:sendError", () => showOffline(true));

/** The keys of the sections that were expanded before a refresh. @type {(string | null)[]} */
let expanded = [];

document.addEventListener("htmx:beforeSwap", () => {
  expanded = [...document.querySelectorAll("details[data-key][open]")].map((section) => section.getAttribute("data-key"));
});

document.addEventListener("htmx:afterSwap", ({target}) => {
  for (const section of document.querySelectorAll("details[data-key]")) {
    section.toggleAttribute("open", expanded.includes(section.getAttribute("data-key")));
  }
  // The response to saving lists the same problems as the validation.
  if (target instanceof Element && target.matches(".outcome")) document.getElementById("validation")?.replaceChildren();
  showTimes();
  showLines();
});

for (const input of document.querySelectorAll("input[data-time-zone]")) {
  input.setAttribute("value", Intl.DateTimeFormat().resolvedOptions().timeZone);
}
for (const {field, key} of rememberedFields()) {
  const box = field instanceof HTMLInputElement && field.type === "checkbox" ? field : null;
  const saved = sessionStorage.getItem(key);
  if (saved !== null && box) box.checked = saved === "true";
  else if (saved !== null) field.value = saved;
  field.addEventListener("input", () => sessionStorage.setItem(key, box ? String(box.checked) : field.value));
}
for (const tab of document.querySelectorAll(".tabs [aria-current=page]")) {
  const {left, width} = tab.getBoundingClientRect();
  tab.parentElement?.scrollBy(left + (width - innerWidth) / 2, 0);
}
showTimes();
showLines();
setInterval(showTimes, 10000);
