import { describe, expect, it } from "vitest";
import { formatAddress, parseAddress, type Address } from "@/features/lab/address/address";
import { compress } from "@/features/lab/address/link";
import { formatDocument } from "@/features/lab/document";
import { documentWithQuestion, labDocument } from "@/test/labStory";

const parse = (text: string, labPath?: string) => parseAddress(new URL(text, "http://host/file.html"), labPath);

describe("an address", () => {
  it.each(["/prefix/lab", undefined])("below %s keeps title, sentences, question, view and step", async (labPath) => {
    const address: Address = { incident: "lost", document: documentWithQuestion, view: "diagram", row: 3 };
    expect(await parse(await formatAddress(address, labPath), labPath)).toEqual(address);
  });
  it("stays in the lab if the incident's name is a path", async () => {
    expect(await formatAddress({ incident: "../api/x", view: "story" }, "/lab")).toBe("/lab#incident=..%2Fapi%2Fx");
  });

  it("of the first incident differs from that of the front page", async () => {
    expect(await formatAddress({ view: "story" }, "/lab")).toBe("/lab#view=story");
  });
  it("of an unchanged incident is short, and counts steps from 1", async () => {
    expect(await formatAddress({ incident: "lost", view: "story" }, "/lab")).toBe("/lab/lost");
    expect(await formatAddress({ incident: "lost", view: "embed", row: 0 }, "/lab")).toBe(
      "/lab/lost#view=embed&step=1",
    );
  });
  it.each([
    ["/p/", undefined],
    ["/p/index.html", undefined],
    ["/p/lab/", undefined],
    ["/p/lab/index.html", undefined],
    ["/p/lab/lost/#step=x&view=other", "lost"],
  ])("%s names the incident %s", async (url, incident) => {
    expect(await parse(url, "/p/lab")).toEqual({ incident, view: "story" });
  });
});

describe("a link is damaged", () => {
  const isDamaged = async (encoded: string) => (await parse(`#doc=${encoded}`)).damaged;
  it("if it is cut off, even by one letter", async () => {
    const encoded = await compress(JSON.stringify(labDocument));
    for (const length of [0, 1, 10, 100, -6, -5, -4, -3, -2, -1]) {
      expect(await isDamaged(encoded.slice(0, length))).toBe(true);
    }
  });
  it("if one of its letters has changed", async () => {
    const encoded = await compress(JSON.stringify(labDocument));
    expect(await isDamaged(encoded.slice(0, 150) + (encoded[150] === "A" ? "B" : "A") + encoded.slice(151))).toBe(true);
  });
  it.each([
    null,
    {},
    { ...labDocument, title: {} },
    { ...labDocument, compare: "all" },
    { ...labDocument, screens: [null] },
    { experiment: { actions: [null] } },
    { ...labDocument, title: "x".repeat(5 << 20) },
  ])("if the page cannot display its document (%#)", async (document) => {
    expect(await isDamaged(await compress(JSON.stringify(document)))).toBe(true);
  });
});

it("the JSON of a document has one action per line", () => {
  const text = formatDocument(labDocument);
  expect(JSON.parse(text)).toEqual(labDocument);
  expect(text).toContain('\n      {"at_ms":60,"do":"heal"}\n');
});
