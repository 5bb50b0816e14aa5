// Keeps a page up to date: the server sends an event, and the page replaces the parts that changed.
"use strict";

const connection = document.getElementById("connection");
let heard = new Date(), tag = "", busy = false, again = false;

function say(text, lost) {
  connection.textContent = text;
  connection.classList.toggle("lost", lost);
}

async function refresh() {
  if (location.pathname.startsWith("/do/")) { // a confirmation and its result must not change while the user reads them
    say("live", false);
    return;
  }
  if (busy) {
    again = true;
    return;
  }
  busy = true;
  try {
    const response = await fetch(location.href, {headers: {"If-None-Match": tag}});
    if (response.status === 401) {
      say("sign in again, or open the new link of wheel dashboard", true);
      return;
    }
    const next = new DOMParser().parseFromString(await response.text(), "text/html"), main = next.getElementById("main");
    if (response.status !== 304 && !main) throw new Error("this is the page of a proxy");
    heard = new Date();
    say("live", false);
    if (!main) return;
    tag = response.headers.get("ETag") ?? "";
    for (const details of document.querySelectorAll("details[open]")) { // they stay open
      const same = [...next.querySelectorAll("details")].find(other => other.querySelector("summary").textContent === details.querySelector("summary").textContent);
      same?.setAttribute("open", "");
    }
    Idiomorph.morph(document.getElementById("main"), main, {ignoreActiveValue: true});
    document.title = next.title;
    showAges();
  } catch {
    lose();
  } finally {
    busy = false;
    if (again) {
      again = false;
      refresh();
    }
  }
}

function lose() {
  say(`connection lost; this is from ${heard.toLocaleTimeString()}`, true);
}

// showAges shows timestamps as ages, with the exact time as the tooltip.
function showAges() {
  for (const time of document.querySelectorAll("time")) {
    const at = new Date(time.dateTime);
    const seconds = Math.max(Math.round((Date.now() - at) / 1000), 0);
    const [unit, long] = [["d", 86400], ["h", 3600], ["m", 60], ["s", 1]].find(([, long]) => seconds >= long) ?? ["s", 1];
    time.title = at.toLocaleString();
    time.textContent = `${Math.floor(seconds / long)}${unit} ago`;
  }
}

// The squares are a single tab stop. Arrow keys move between them.
document.addEventListener("keydown", event => {
  const square = event.target.closest?.(".squares a");
  const step = {ArrowRight: 1, ArrowLeft: -1}[event.key];
  if (event.key === "/" && !event.target.closest("input, select, textarea")) {
    document.querySelector("input[type=search]")?.focus();
    event.preventDefault();
  }
  if (!square || !(step || event.key === "ArrowDown" || event.key === "ArrowUp")) return;
  event.preventDefault();
  const all = [...document.querySelectorAll(".squares a")], at = all.indexOf(square), here = square.getBoundingClientRect();
  let next = all[at + step];
  if (!step) {
    const down = event.key === "ArrowDown" ? 1 : -1;
    for (let i = at + down; all[i] && !next; i += down) {
      const there = all[i].getBoundingClientRect();
      if ((there.top - here.top) * down > 1 && Math.abs(there.left - here.left) < here.width) next = all[i];
    }
  }
  next?.focus();
});

// Browsers limit the connections per server, so only visible tabs connect. The first event of a connection triggers a refresh.
let events;
function follow() {
  events?.close();
  if (document.hidden) return;
  const own = events = new EventSource("/events" + location.search); // the query can select a namespace
  events.onmessage = refresh;
  events.onerror = () => {
    lose();
    if (own.readyState === EventSource.CLOSED) setTimeout(() => own === events && follow(), 5_000); // EventSource does not retry a rejected connection
  };
}
document.addEventListener("visibilitychange", follow);
follow();
setInterval(showAges, 10_000);
showAges();
