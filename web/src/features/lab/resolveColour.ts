// Turns a CSS colour such as "var(--ink)" into "rgb(...)". The default colour scheme is the page's current one.
export function resolveColour(colour: string, scheme: "light" | "inherit" = "inherit"): string {
  const probe = document.body.appendChild(document.createElement("span"));
  probe.style.colorScheme = scheme;
  probe.style.color = colour;
  const resolved = getComputedStyle(probe).color;
  probe.remove();
  return resolved;
}
