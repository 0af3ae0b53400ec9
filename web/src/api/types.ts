// Short names for the types of the server's API. `npm run types` generates openapi.d.ts from server/api/openapi.yaml,
// which also describes the fields.
import type { components, operations } from "@/api/openapi";

export type Schemas = components["schemas"];

type JsonOf<Message> = Message extends { content: { "application/json": infer Body } } ? Body : never;

// The JSON bodies of the request and of the successful response of the operation with this `operationId`.
export type RequestOf<Id extends keyof operations> = JsonOf<operations[Id]["requestBody"]>;
export type ResponseOf<Id extends keyof operations> = operations[Id]["responses"] extends { 200: infer Success }
  ? JsonOf<Success>
  : never;

export type Cluster = Schemas["Cluster"];
export type ClusterNode = Schemas["NodeSummary"];
export type NodeState = ClusterNode["state"];
export type NodeConfig = Schemas["NodeTimings"];

export type ChaosState = Schemas["ClusterRules"];
export type PeerRules = Schemas["NodeRules"];
export type Rule = Schemas["Rule"];

export type ClusterLog = Schemas["ClusterLog"];
export type NodeLog = Schemas["NodeLog"];
export type LogEntry = Schemas["Entry"];

export type Members = Schemas["Members"];
export type Member = Schemas["Member"];
export type MemberRole = Member["role"];

// In a `links` event, the counts cover the time since the previous such event.
export type LinkTraffic = Schemas["Link"];

// An event of the stream GET /api/events.
export type Frame = Schemas["Event"];
