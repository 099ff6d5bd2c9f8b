// The theme, the time zone and the copy buttons. Loaded before the page is drawn, so that
// a saved theme does not flash.
(() => {
  "use strict";
  const root = document.documentElement;
  // Storage throws where the browser blocks it. The choice then lasts for this page.
  const load = (key) => { try { return localStorage.getItem("migrator." + key); } catch { return null; } };
  const save = (key, value) => { try { localStorage.setItem("migrator." + key, value); } catch { /* see load */ } };
  let local = load("zone") === "local";
  root.classList.add("scripted");
  if (load("theme")) root.dataset.theme = load("theme");

  const localFormat = new Intl.DateTimeFormat(undefined, { month: "short", day: "numeric", hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23", timeZoneName: "short" });
  function showTimes(within) {
    for (const time of within.querySelectorAll("time[datetime]")) {
      time.dataset.utc ??= time.textContent;
      time.title = localFormat.format(new Date(time.dateTime));
      time.textContent = local ? time.title : time.dataset.utc;
    }
  }
  function showZone() {
    const toggle = document.getElementById("zone");
    local &&= toggle !== null; // a page never mixes two zones
    if (toggle) toggle.textContent = local ? "Local time ▾" : "UTC ▾";
    root.classList.toggle("local", local);
    showTimes(document);
  }

  async function copy(button) {
    const code = button.previousElementSibling;
    let copied = true;
    try {
      await navigator.clipboard.writeText(code.textContent);
    } catch { // there is no clipboard API over plain HTTP
      getSelection().selectAllChildren(code);
      copied = document.execCommand("copy");
      if (copied) getSelection().removeAllRanges();
    }
    button.textContent = copied ? "Copied" : "Press Ctrl+C";
    setTimeout(() => { button.textContent = "Copy"; }, 2000);
  }

  document.addEventListener("click", ({ target }) => {
    if (target.matches(".copy")) copy(target);
    if (target.id === "zone") {
      local = !local;
      save("zone", local ? "local" : "utc");
      showZone();
    }
    if (target.id === "theme") {
      const dark = root.dataset.theme ? root.dataset.theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
      root.dataset.theme = dark ? "light" : "dark";
      save("theme", root.dataset.theme);
    }
  });
  document.addEventListener("DOMContentLoaded", showZone);
  document.addEventListener("migrator:fetched", ({ detail }) => showTimes(detail));
})();
