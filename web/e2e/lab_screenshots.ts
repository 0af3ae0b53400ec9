// Takes the screenshots of the lab in docs/.
import type { Browser, BrowserContextOptions } from "playwright-core";
import { afterAll, beforeAll, it } from "vitest";
import { inRepository } from "./engine/programs";
import { launch } from "./support/dashboard";
import { LabPage, sandboxPath, serveLab, type LabServer } from "./support/lab";

let server: LabServer;
let browser: Browser;
beforeAll(async () => {
  [server, browser] = await Promise.all([serveLab(), launch()]);
});
afterAll(() => Promise.all([server?.stop(), browser?.close()]));

async function shoot(
  name: string,
  path: string,
  options: BrowserContextOptions,
  prepare?: (lab: LabPage) => Promise<void>,
) {
  const lab = await LabPage.open(browser, server.url + path, options);
  await prepare?.(lab);
  await lab.page.locator("main").getByRole("img").or(lab.page.getByRole("slider")).first().waitFor();
  await lab.page.screenshot({ path: inRepository(`docs/${name}.png`) });
  await lab.close();
}

it("a lesson", () =>
  shoot("lesson", "/lab/lesson-majority#screen=7", {
    viewport: { width: 1280, height: 660 },
    reducedMotion: "reduce",
  }));

it("the story", () => shoot("lab", "/lab/ack-before-quorum", { viewport: { width: 1440, height: 1200 } }));

it("the diagram and the editor", () =>
  shoot(
    "lab-diagram",
    "/lab/ack-before-quorum#view=diagram",
    { viewport: { width: 1440, height: 1200 } },
    async (lab) => {
      await lab.openTab("Experiment");
      await lab.press(/Write a key/);
    },
  ));

it("a lecture", () =>
  shoot("lab-lecture", "/lab/figure-8#view=lecture&step=10", {
    viewport: { width: 1280, height: 720 },
    colorScheme: "dark",
  }));

it("the sandbox", async () => {
  const write = (at_ms: number, value: string) => ({ at_ms, do: "put", node: "leader", key: "x", value });
  const actions = [
    write(300, "1"),
    { at_ms: 400, do: "power_loss", node: "n1" },
    write(900, "2"),
    { at_ms: 950, do: "isolate", node: "n5" },
    write(960, "3"),
    write(1020, "4"),
  ];
  const path = sandboxPath(1026, { nodes: 5, actions });
  const lab = await LabPage.open(browser, server.url + path, { viewport: { width: 1280, height: 900 } });
  await lab.page.getByRole("timer").waitFor();
  await lab.page.screenshot({ path: inRepository("docs/lab-sandbox.png") });
  await lab.close();
});
