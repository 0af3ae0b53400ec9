// Measures how smoothly the lab's diagrams play: node scripts/lab-frames.mjs URL, where URL is the address of the lab
// (make lab).
//
// First it prints how long each incident takes from the click until its story is shown. Then it plays two large
// experiments in headless Chromium, in real time and with the whole run in view, and prints the frames per second and
// the tasks that took longer than 50 ms.
import { chromium } from "playwright-core";
import { deflateSync } from "node:zlib";

const url = process.argv[2] ?? "http://localhost:8000";
const browser = await chromium.launch({ executablePath: process.env.RAFTLY_CHROMIUM ?? "/usr/bin/chromium" });

const linkOf = (document) => deflateSync(JSON.stringify(document)).toString("base64url");

// Returns an experiment that generates many messages, by writing a key every `every_ms`.
const busy = (duration_ms, every_ms) => ({
  format: 1,
  nodes: 3,
  seed: 1,
  duration_ms,
  actions: Array.from({ length: Math.floor((duration_ms - 1000) / every_ms) }, (_, i) => ({
    at_ms: 800 + i * every_ms,
    do: "put",
    node: "leader",
    key: "k",
    value: `v${i}`,
  })),
});

{
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
  await page.goto(`${url}/lab/ack-before-quorum`);
  await page.locator("[data-story]").waitFor();
  const times = await page.evaluate(async () => {
    // Resolves after the browser has painted the next frame.
    const drawn = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
    const times = [];
    for (const entry of document.querySelectorAll('aside button[aria-current="false"]')) {
      const begin = performance.now();
      entry.click();
      do await drawn();
      while (!document.querySelector("[data-story] [role=img]"));
      times.push([entry.firstChild.textContent, Math.round(performance.now() - begin)]);
    }
    return times;
  });
  const sorted = times.map(([, ms]) => ms).sort((a, b) => a - b);
  console.log(
    `time from selecting an incident to its story: ${sorted[0]} to ${sorted.at(-1)} ms, ` +
      `median ${sorted[sorted.length >> 1]} ms (longest: ${times.find(([, ms]) => ms === sorted.at(-1))[0]})`,
  );
  await page.close();
}

for (const [duration_ms, every_ms] of [
  [10_000, 32],
  [40_000, 9],
]) {
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
  const linked = { compare: ["pre_vote"], experiment: busy(duration_ms, every_ms) };
  await page.goto(`${url}/lab/free#view=diagram&doc=${linkOf(linked)}`);
  await page.getByRole("button", { name: "Whole run" }).click({ timeout: 120_000 });
  await page.getByRole("slider").first().press("Home");
  await page.getByLabel("Speed").selectOption("1");
  await page.evaluate(() => {
    globalThis.seen = { frames: [], long: [] };
    new PerformanceObserver((list) => {
      for (const entry of list.getEntries()) globalThis.seen.long.push(Math.round(entry.duration));
    }).observe({ entryTypes: ["longtask"] });
    const count = (time) => {
      globalThis.seen.frames.push(time);
      requestAnimationFrame(count);
    };
    requestAnimationFrame(count);
  });
  await page.getByRole("button", { name: "Play", exact: true }).click();
  await page.waitForTimeout(5000);
  const { frames, long } = await page.evaluate(() => globalThis.seen);
  const gaps = frames.slice(1).map((time, i) => time - frames[i]);
  const seconds = (frames.at(-1) - frames[0]) / 1000;
  console.log(
    `${linked.experiment.actions.length} writes in each of two diagrams: ${(gaps.length / seconds).toFixed(1)} frames/s, ` +
      `longest gap ${Math.max(...gaps).toFixed(0)} ms, ${long.length} tasks over 50 ms ${JSON.stringify(long.slice(0, 8))}`,
  );
  await page.close();
}
await browser.close();
