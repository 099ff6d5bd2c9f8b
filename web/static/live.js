// Keeps a page current by polling and morphing its main element. Polling holds no
// connection open, so any number of windows fit into the six that HTTP/1.1 allows.
(() => {
  "use strict";
  const byId = (id) => document.getElementById(id);
  const main = byId("regions"), hold = byId("hold"), news = byId("news");
  const { source } = main.dataset;
  const interval = Number(main.dataset.every) * 1000, backgroundInterval = 10000, timeout = 15000;
  const grace = 5000; // beyond the interval, before silence is announced
  // What is approved must be what was read, so a page never swaps one plan for another.
  let digest = main.dataset.digest;
  let paused = false, pressed = false, leaving = false, busy = false, failed = false, heldBecause = "";
  let asked = Date.now(), heard = Date.now(), drawn = Date.now();

  const words = (s) => s < 120 ? s + " s" : s < 7200 ? Math.floor(s / 60) + " min" : s < 864000 ? Math.floor(s / 3600) + " h" : Math.floor(s / 86400) + " days";
  const setText = (element, text) => { if (element.textContent !== text) element.textContent = text; };
  const edited = (field) => field.value !== field.defaultValue || field.validity.badInput || field.checked !== field.defaultChecked;
  const typing = () => [...main.querySelectorAll("input:not([type=hidden])")].some((field) => "kept" in field.dataset || edited(field));
  const selecting = () => !getSelection().isCollapsed && getSelection().rangeCount > 0 && getSelection().getRangeAt(0).intersectsNode(main);

  function reasonToHold(fresh) {
    if (paused) return "Updates paused";
    if (typing()) return "Updates held while you type";
    if (selecting()) return "Updates held while text is selected";
    return digest && fresh.dataset.digest && fresh.dataset.digest !== digest ? "Plan changed" : "";
  }

  function apply(fresh) {
    // The tab and the alerts stay current even while the content is held.
    document.title = fresh.dataset.title;
    const icon = document.querySelector("link[rel=icon]");
    if (icon.getAttribute("href") !== fresh.dataset.icon) icon.href = fresh.dataset.icon;
    setText(news, fresh.dataset.news);
    byId("changed").hidden = !(digest && fresh.dataset.digest && fresh.dataset.digest !== digest);
    const review = byId("changed").querySelector("a"), query = new URLSearchParams(review.search);
    query.set("from", digest);
    review.search = query;
    heldBecause = reasonToHold(fresh);
    byId("held").hidden = !heldBecause || fresh.dataset.state === main.dataset.state;
    setText(byId("held-news"), fresh.dataset.state + ": " + fresh.dataset.news);
    if (heldBecause || pressed || leaving) return;

    digest ||= fresh.dataset.digest;
    document.dispatchEvent(new CustomEvent("migrator:fetched", { detail: fresh }));
    Idiomorph.morph(main, fresh, { callbacks: {
      beforeNodeMorphed: (old) => !old.classList?.contains("copy"),
      beforeAttributeUpdated: (name, element) => !(name === "open" && element.tagName === "DETAILS"),
    } });
    drawn = Date.now();
  }

  async function poll() {
    busy = true;
    asked = Date.now();
    try {
      // Resolved against the origin, because fetch rejects a base URL with credentials.
      const response = await fetch(new URL(source, location.origin), { signal: AbortSignal.timeout(timeout) });
      byId("logged-out").hidden = response.status !== 401;
      const fresh = response.ok && new DOMParser().parseFromString(await response.text(), "text/html").getElementById("regions");
      failed = !fresh;
      if (fresh) {
        heard = Date.now();
        apply(fresh);
      }
    } catch {
      failed = true;
    } finally {
      busy = false;
    }
  }

  function tick() {
    const now = Date.now(), every = document.hidden ? Math.max(interval, backgroundInterval) : interval;
    if (!busy && !leaving && now - asked >= (failed ? Math.min(every, 2000) : every)) poll();

    // A tab that the browser has throttled is not stale until a request fails or hangs.
    const ended = !byId("logged-out").hidden;
    const silent = failed && now - heard > every + grace || busy && now - asked > grace && now - heard > every + grace;
    const old = ended || silent;
    byId("lost").hidden = !silent || ended;
    setText(byId("silence"), words(Math.round((now - heard) / 1000)));
    if (old && !document.title.startsWith("Stale")) document.title = "Stale · " + document.title;
    document.body.classList.toggle("old", old);
    // A pause is safe whatever the page shows, and may get through when updates do not.
    for (const button of main.querySelectorAll('form:not([action$="/pause"]) button')) button.disabled = old;
    setText(hold, "● " + (old ? "Stale" : heldBecause || "Live"));
    hold.classList.toggle("off", old || heldBecause !== "");

    if (selecting()) return;
    for (const age of main.querySelectorAll("[data-age]")) setText(age, words(Number(age.dataset.age) + Math.floor((now - drawn) / 1000)));
  }

  // Nothing may move between a press and its click.
  addEventListener("pointerdown", () => { pressed = true; }, true);
  for (const type of ["pointerup", "pointercancel", "contextmenu", "dragend", "blur"]) addEventListener(type, () => setTimeout(() => { pressed = false; }));
  main.addEventListener("submit", (event) => {
    if (event.defaultPrevented) return;
    leaving = true;
    if (event.submitter) event.submitter.textContent = "Sending…";
    setTimeout(() => { leaving = false; }, 60000); // the user may have stopped the navigation
  });
  addEventListener("pageshow", () => { leaving = false; });
  hold.addEventListener("click", () => {
    paused = !paused;
    hold.setAttribute("aria-pressed", paused);
    heldBecause = paused ? "Updates paused" : "";
    asked = 0;
  });
  // A page that answers a form gets its own address, so that reloading it does not send the command again.
  if (byId("rejected") || byId("results")) history.replaceState(null, "", byId("changed").querySelector("a").href);
  setInterval(tick, 250);
})();

// A chart is one image to assistive technology, so its parts are no links. The form above it does the same.
document.addEventListener("click", (event) => {
  const part = event.target.closest("[data-zoom]");
  if (part) location.assign(part.dataset.zoom);
});

// With a start time, an approval only schedules its plan, and the button says so.
document.addEventListener("input", ({ target }) => {
  const button = target.name === "at" && target.form.querySelector("[data-later]");
  if (!button) return;
  button.textContent = target.value ? button.dataset.later : button.dataset.now;
});
