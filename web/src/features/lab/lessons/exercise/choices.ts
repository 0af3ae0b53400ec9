// Converts between the menus of an exercise and the choices that the engine grades, such as "cut:n1,n3@after".
import type { AllowedFaults } from "@/api/lessons";

export interface Fault {
  fault: string;
  node: string;
  other: string;
  moment: string;
}

// Returns the menus for servers that a fault needs. Until the learner has chosen, the first fault stands in.
export function serverMenusOf({ faults }: AllowedFaults, { fault }: Fault): ("node" | "other")[] {
  const text = faults.find(({ name }) => name === fault)?.text ?? faults[0]!.text;
  return (["node", "other"] as const).filter((menu) => text.includes(`{${menu}}`));
}

// A menu with several items starts empty, so that the page suggests no answer.
export function newFault({ faults, nodes = [], moments }: AllowedFaults): Fault {
  const only = (options: { name: string }[]) => (options.length === 1 ? options[0]!.name : "");
  return { fault: only(faults), node: only(nodes), other: "", moment: only(moments) };
}

export function formatFault(allow: AllowedFaults, fault: Fault): string {
  const servers = serverMenusOf(allow, fault).map((menu) => fault[menu]);
  return `${fault.fault}${servers.length > 0 ? `:${servers.join(",")}` : ""}@${fault.moment}`;
}

export function parseFault(choice: string): Fault {
  const [what = "", moment = ""] = choice.split("@");
  const [fault = "", node = "", other = ""] = what.split(/[:,]/);
  return { fault, node, other, moment };
}
