import { expect, it } from "vitest";
import { dashboardUrl } from "@/components/dashboardUrl";

it.each([
  ["containers with published ports", "localhost:8001", "node2:8002", "//localhost:8002/"],
  ["other machines", "node1:8001", "node2:8002", "//node2:8002/"],
  ["machines that use the same port", "localhost:8001", "node2:8001", "//node2:8001/"],
  ["a cluster behind a tunnel", "localhost:9000", "node2:8002", "//node2:8002/"],
])("links to the dashboards of %s", (_, page, other, url) => {
  expect(dashboardUrl(other, "node1:8001", page)).toBe(url);
});
