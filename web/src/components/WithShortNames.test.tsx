import { expect, it } from "vitest";
import { WithShortNames } from "@/components/WithShortNames";
import { cluster, node, renderWith, storeWith } from "@/test/fixtures";

it("shortens long node ids in a sentence, but not in an address", () => {
  const [a, b] = ["kv-production-eu-west-1.example.net", "kv-production-eu-west-2.example.net"];
  const store = storeWith({ cluster: { ...cluster(), nodes: [node(a), node(b)] } });
  const { container } = renderWith(<WithShortNames text={`${a} cannot reach ${b}:7001. Start ${b}.`} />, store);
  expect(container.textContent).toBe(`…eu-west-1… cannot reach ${b}:7001. Start …eu-west-2….`);
});
