// The service worker of the static site, which keeps the site usable without a network. web/site/build.mjs defines
// VERSION and ASSETS at the beginning of the published file.

// Several releases of the site can share one origin, so the name of each cache begins with the address of its site.
const SITE = self.registration.scope;
const CACHE = `${SITE} ${VERSION}`;
// Offline, any cached HTML file of the lab can show any page of the lab. These files load their assets by relative paths, so
// the cache needs one file for each folder depth.
const LAB_PAGES = ["./", "lab/", "lab/free/"];

self.addEventListener("install", (event) => {
  // An old page from the browser's HTTP cache could refer to assets that no longer exist.
  const pages = LAB_PAGES.map((page) => new Request(page, { cache: "no-cache" }));
  event.waitUntil(caches.open(CACHE).then((cache) => cache.addAll([...pages, ...ASSETS])));
});

self.addEventListener("activate", (event) => event.waitUntil(deleteOldCaches().then(() => self.clients.claim())));

self.addEventListener("fetch", (event) => {
  const { method, url } = event.request;
  if (method === "GET" && url.startsWith(SITE)) event.respondWith(respond(event));
});

async function deleteOldCaches() {
  for (const name of await caches.keys()) {
    if (name.startsWith(`${SITE} `) && name !== CACHE) await caches.delete(name);
  }
}

async function respond(event) {
  const cache = await caches.open(CACHE);
  const path = event.request.url.slice(SITE.length).replace(/[?#].*/, "");
  const stored = await cache.match(SITE + path);
  // The name of an asset contains a hash of its content, so a stored asset is never out of date.
  if (stored && path.startsWith("assets/")) return stored;
  try {
    const response = await fetch(event.request);
    if (response.status === 200) event.waitUntil(cache.put(SITE + path, response.clone()));
    return response;
  } catch {
    const isLabPage = /^(index\.html|lab(\/[\w-]*\/?)?)$/.test(path);
    return stored ?? (isLabPage ? cache.match(LAB_PAGES[path.split("/").length - 1]) : Response.error());
  }
}
