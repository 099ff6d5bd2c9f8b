// Keeps the page live: each event of the stream says that a newer status was
// published; the regions are then fetched whole and swapped in. Without this
// script the page is the same, as of when it was loaded.
(() => {
  "use strict";
  const prefix = document.currentScript.getAttribute("src").replace(/\/static\/live\.js$/, "");
  const name = document.body.dataset.name;
  const lost = document.getElementById("lost");
  const loggedOut = document.getElementById("logged-out"); // only on the page of a session
  const news = document.getElementById("news");
  const hold = document.getElementById("hold");
  const silence = 20000; // the service pings every 15 s
  let stream, held = false, wanted = false, busy = false, heard = Date.now(), drawn = Date.now();

  // Only what somebody has typed is kept: everything else is always the newest.
  const typing = (region) => [...region.querySelectorAll("input:not([type=hidden]), textarea")].some((field) => field.value !== field.defaultValue);

  function swap(old, fresh) {
    for (const open of old.querySelectorAll("details[open][id]")) {
      const same = fresh.querySelector("#" + CSS.escape(open.id));
      if (same) same.open = true;
    }
    const focus = old.contains(document.activeElement) ? [...old.querySelectorAll("a, button, summary, input")].indexOf(document.activeElement) : -1;
    old.replaceWith(fresh);
    if (focus >= 0) fresh.querySelectorAll("a, button, summary, input")[focus]?.focus({ preventScroll: true });
  }

  function take(text) {
    const fresh = new DOMParser().parseFromString(text, "text/html").getElementById("regions");
    const now = document.getElementById("regions");
    if (!fresh || !now) return;
    document.title = fresh.dataset.title;
    if (news.textContent !== fresh.dataset.news) news.textContent = fresh.dataset.news; // read out once
    for (const region of fresh.querySelectorAll("[data-region]")) {
      const old = now.querySelector(`[data-region="${region.dataset.region}"]`);
      if (!old) { location.reload(); return; }
      if (typing(old)) { old.classList.add("held"); wanted = true; continue; }
      if (old.outerHTML !== region.outerHTML) swap(old, region);
    }
    drawn = Date.now();
  }

  async function refresh() {
    if (busy || held) { wanted = true; return; }
    busy = true; wanted = false;
    try {
      const answer = await fetch(prefix + "/fragment?name=" + encodeURIComponent(name));
      if (answer.ok) { heard = Date.now(); take(await answer.text()); }
      if (loggedOut) loggedOut.hidden = answer.status !== 401;
    } catch { /* its silence is shown */ } finally { busy = false; }
  }

  const words = (s) => s < 120 ? s + " s" : s < 7200 ? Math.floor(s / 60) + " min" : s < 172800 ? Math.floor(s / 3600) + " h" : Math.floor(s / 86400) + " days";

  // Ages go on between two looks, and a page that hears nothing says so.
  function tick() {
    const passed = Math.round((Date.now() - drawn) / 1000);
    for (const age of document.querySelectorAll("[data-age]")) {
      if (age.dataset.age) age.textContent = words(Number(age.dataset.age) + passed) + ("ago" in age.dataset ? " ago" : "");
    }
    const quiet = Date.now() - heard, ended = loggedOut?.hidden === false, old = ended || quiet > silence;
    lost.hidden = !old || ended;
    if (old) document.getElementById("silence").textContent = words(Math.round(quiet / 1000));
    document.body.classList.toggle("old", old);
    for (const button of document.querySelectorAll("form button")) button.disabled = old;
  }

  function connect() {
    if (stream) stream.close();
    stream = new EventSource(prefix + "/api/v1/events?of=news&name=" + encodeURIComponent(name));
    const alive = () => { heard = Date.now(); };
    stream.addEventListener("open", alive);
    stream.addEventListener("ping", alive);
    stream.addEventListener("news", () => { alive(); wanted = true; });
    stream.addEventListener("error", () => { wanted = true; if (stream.readyState === EventSource.CLOSED) setTimeout(connect, 2000); });
  }

  if (!name) return;
  hold.hidden = false;
  hold.addEventListener("click", () => { held = !held; hold.textContent = held ? "Resume updates" : "Pause updates"; });
  document.addEventListener("visibilitychange", () => { if (document.hidden) stream.close(); else { connect(); wanted = true; } });
  setInterval(() => { if (wanted && !held) refresh(); tick(); }, 500);
  connect();
})();
