// Writes the HTML of the static site. Search engines and link previews in chats may not run scripts, so each HTML file
// also has a plain-text description and Open Graph tags. In a browser, the lab's script replaces that description.

export const PREVIEW = { width: 1200, height: 630 };

const TITLE = "How can a confirmed write vanish?";
const SUMMARY =
  "Cut one cable, and a paid order is gone. Then watch Raft prevent it, and replay real failures of GitHub, " +
  "Cloudflare and PostgreSQL. Real Raft nodes run in your browser.";

const escape = (text) => text.replace(/[&<>"]/g, (letter) => `&#${letter.charCodeAt(0)};`);
const list = (items) => `<ul>${items.map((item) => `<li>${item}</li>`).join("")}</ul>`;
const source = (text) => (/^https?:\S+$/.test(text) ? `<a href="${escape(text)}">${escape(text)}</a>` : escape(text));

function incidentPage(incident) {
  const sentences = incident.document.screens?.map(({ text }) => text) ?? [];
  return {
    path: `lab/${incident.name}/`,
    title: `${incident.headline} – Raftly lab`,
    description: incident.happened,
    preview: `lab/${incident.name}/preview.png`,
    previewAt: "",
    text: `<h1>${escape(incident.headline)}</h1><p>${escape(incident.happened)}</p>
      <p>${escape(incident.differs)}</p>${list(sentences.map(escape))}
      <h2>The rule that prevents it</h2><p>${escape(incident.rule)} (${escape(incident.paper.join(", "))})</p>
      <h2>Sources</h2>${list(incident.sources.map(source))}<p><a href="../../">All incidents</a></p>`,
  };
}

// The plain text and the preview picture of a lesson give away no answers. The picture shows the first question.
function lessonPage({ name, title, summary, minutes, parts, exercises }) {
  const firstQuestion = parts.flatMap(({ screens }) => screens).findIndex(({ question }) => question);
  const tasks = exercises.map(({ title }) => escape(title));
  return {
    path: `lab/lesson-${name}/`,
    title: `${title} – Raftly lab`,
    description: summary,
    preview: `lab/lesson-${name}/preview.png`,
    previewAt: `#screen=${Math.max(firstQuestion, 0) + 1}&answers=covered`,
    text: `<h1>${escape(title)}</h1><p>${escape(summary)}</p><p>This lesson on Raft takes ${minutes} minutes.</p>
      <h2>Exercises</h2>${list(tasks)}<p><a href="../../">All lessons</a></p>`,
  };
}

// Returns the path, title, description, preview picture and plain text of each page of the lab.
export function describePages(incidents, lessons, otherPages) {
  const lessonPages = lessons.map(lessonPage);
  const preview = "preview.png";
  const general = { title: `${TITLE} – Raftly lab`, description: SUMMARY, preview };
  const heading = `<h1>${TITLE}</h1><p>${SUMMARY}</p>`;
  const link = (name, title) => `<a href="lab/${name}/">${escape(title)}</a>`;
  const links = `<h2>Lessons</h2>${list(lessons.map(({ name, title }) => link(`lesson-${name}`, title)))}
    <h2>Incidents</h2>${list(incidents.map(({ name, headline }) => link(name, headline)))}`;
  return [
    { ...general, path: "", previewAt: "", text: `${heading}${links}<p><a href="manual/">Documentation</a></p>` },
    { ...general, path: "lab/", text: heading },
    { ...general, path: "lab/free/", text: heading },
    ...otherPages.map(({ name, title, description }) => ({
      path: `lab/${name}/`,
      title: `${title} – Raftly lab`,
      description,
      preview,
      text: `<h1>${escape(title)}</h1><p>${escape(description)}</p>`,
    })),
    ...lessonPages,
    ...incidents.map(incidentPage),
  ];
}

// `labHtml` is web/dist/lab.html, and `engine` is the path of the WebAssembly module. `siteUrl` and `repositoryUrl` are
// the addresses of the site and of the source code, or "" if they are unknown.
export function renderPage(page, labHtml, engine, siteUrl, repositoryUrl) {
  const root = "../".repeat(page.path.split("/").length - 1) || "./";
  const head = [
    `<title>${escape(page.title)}</title>`,
    `<meta name="raftly-site" content="" />`,
    repositoryUrl && `<meta name="raftly-repository" content="${escape(repositoryUrl)}" />`,
    `<meta property="og:type" content="website" />`,
    `<meta property="og:title" content="${escape(page.title)}" />`,
    `<meta property="og:description" content="${escape(page.description)}" />`,
    `<meta property="og:image" content="${escape((siteUrl || root) + page.preview)}" />`,
    `<meta name="twitter:card" content="summary_large_image" />`,
    siteUrl && `<meta property="og:url" content="${escape(siteUrl + page.path)}" />`,
    `<link rel="preload" as="fetch" crossorigin href="${root}${engine}" />`,
    `<script>addEventListener("load", () => navigator.serviceWorker?.register("${root}offline.js"));</script>`,
  ];
  const text = `<article style="max-width: 42rem; margin: 2rem auto; padding: 0 1rem">${page.text}</article>`;
  return labHtml
    .replaceAll('="./', `="${root}`)
    .replace(/(?<=<meta name="description" content=")[^"]*/, () => escape(page.description))
    .replace(/<title>.*<\/title>/, () => head.filter(Boolean).join("\n    "))
    .replace('<div id="root"></div>', () => `<div id="root">${text}</div>`);
}

export function renderSitemap(pages, siteUrl) {
  const urls = [...pages.map(({ path }) => path), "manual/"].map(
    (path) => `<url><loc>${escape(siteUrl + path)}</loc></url>`,
  );
  return `<urlset xmlns="http://www.sitemaps.org/schemas/sitemap/0.9">\n${urls.join("\n")}\n</urlset>\n`;
}
