import { expect, it } from "vitest";
import type { Fault } from "@/api/chaos";
import type { Health } from "@/api/health";
import { describeConsequence } from "@/scenarios/describeFault";
import { health, silentNode3 } from "@/test/fixtures";

const isolate = (node: string): Fault => ({ kind: "isolate", node });
const loss = (node: string): Fault => ({ kind: "loss", node, loss_rate: 0.3 });
const withLearner = health(4, { voters: 3, failures_tolerated: 1 }, { node4: { role: "learner" } });

it.each<[Fault, Health | null, RegExp]>([
  [isolate("node1"), health(), /all writes stop until the others have elected/],
  [isolate("node2"), health(), /^Writes continue.*One more failure stops all writes/],
  [isolate("node2"), health(5), /1 more voter may fail/],
  [isolate("node4"), withLearner, /1 more voter may fail/],
  [isolate("node2"), silentNode3(), /no majority without node2/],
  [isolate("node3"), silentNode3(), /^Writes continue/],
  [{ kind: "partition", a: "node2", b: "node1" }, silentNode3(), /no majority without node2/],
  [{ kind: "partition", a: "node2", b: "node3" }, health(), /both nodes still reach the leader/],
  [loss("node2"), health(), /^Writes continue/],
  [loss("node1"), health(), /all writes become slower/],
  [loss("node2"), silentNode3(), /all writes become slower/],
  [loss("node2"), health(3, { failures_tolerated: -1 }), /Writes through node1 fail already/],
  [loss("node2"), null, /unknown/],
])("names the consequence of %j (case %#)", (fault, assessment, text) => {
  expect(describeConsequence(fault, assessment)).toMatch(text);
});
