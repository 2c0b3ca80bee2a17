// @ts-check
// What htmx does not do: local times, line numbers in the editor, and a warning when polling fails.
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
    const absolute = date.toLocaleString("en-GB", {dateStyle: "medium", timeStyle: "short"});
    const style = time.dataset.style;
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

document.addEventListener("click", ({target}) => {
  if (!(target instanceof Element)) return;
  const template = document.getElementById("new-file");
  if (target.matches("[data-add-file]") && template instanceof HTMLTemplateElement) {
    const file = document.importNode(template.content, true);
    file.querySelector("textarea")?.removeAttribute("name");
    document.getElementById("new-files")?.append(file);
    showLines();
  }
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
  // Keep the last content, and keep polling.
  if (failed && isPoll(event)) event.preventDefault();
});

document.addEventListener("htmx:sendError", () => showOffline(true));

document.addEventListener("htmx:afterSwap", ({target}) => {
  // The response to saving lists the same problems as the validation.
  if (target instanceof Element && target.matches(".outcome")) document.getElementById("validation")?.replaceChildren();
  showTimes();
  showLines();
});

for (const input of document.querySelectorAll("input[data-time-zone]")) {
  input.setAttribute("value", Intl.DateTimeFormat().resolvedOptions().timeZone);
}
showTimes();
showLines();
setInterval(showTimes, 10000);
