// Starts real raftly-server processes on free ports of this machine, with temporary data directories.
import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { mkdtempSync, openSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Cluster, NodeConfig, PeerRules } from "../../src/api/types";
import { eventually } from "./eventually";
import { Relay } from "./relay";

const SERVER =
  process.env["RAFTLY_SERVER"] ?? new URL("../../../build/release/bin/raftly-server", import.meta.url).pathname;

export interface Timings {
  election_timeout_ms: number;
  heartbeat_ms: number;
}

export interface Access {
  // Additional command-line flags for every server.
  flags: readonly string[];
  // The access token for requests that tests send directly to the servers, bypassing the browser.
  token?: string;
}

// Creates an access token with the given comma-separated roles. Returns the token and the entry to put in tokens.json.
export function newToken(name: string, roles: string): [token: string, line: string] {
  const [token, ...line] = execFileSync(SERVER, ["-new-token", name, roles], { encoding: "utf8" }).split("\n");
  return [token!, line.join("\n")];
}

// A long election timeout, so that an overloaded test machine does not trigger unwanted elections.
const SLOW_TIMINGS: Timings = { election_timeout_ms: 1000, heartbeat_ms: 100 };

const running = new Set<ChildProcess>();
process.once("exit", () => {
  for (const child of running) child.kill("SIGKILL");
});

export class TestCluster {
  readonly #directory = mkdtempSync(join(tmpdir(), "raftly-e2e-"));
  readonly #processes = new Map<string, ChildProcess>();
  readonly #http: Map<string, number>;
  readonly #grpc: Map<string, number>;
  // The relays in front of the nodes, by the port that each relay forwards to. Empty unless startBehindRelays was used.
  readonly #relays = new Map<number, { port: number; relay: Relay }>();

  private constructor(
    readonly names: readonly string[],
    ports: readonly number[],
    readonly timingsAtStart: Timings,
    readonly access: Access,
  ) {
    this.#http = new Map(names.map((name, i) => [name, ports[i]!]));
    this.#grpc = new Map(names.map((name, i) => [name, ports[names.length + i]!]));
  }

  // Starts a cluster. Resolves when all nodes follow one leader.
  static async start(
    names: readonly string[] = ["node1", "node2", "node3"],
    timings = SLOW_TIMINGS,
    access: Access = { flags: [] },
  ): Promise<TestCluster> {
    const cluster = new TestCluster(names, await freePorts(2 * names.length), timings, access);
    for (const name of names) cluster.startNode(name);
    await cluster.waitForLeader();
    return cluster;
  }

  // Starts a cluster whose nodes reach each other only through relays, so that a test can cut the network.
  static async startBehindRelays(
    names: readonly string[] = ["node1", "node2", "node3"],
    timings = SLOW_TIMINGS,
  ): Promise<TestCluster> {
    const ports = await freePorts(4 * names.length);
    const cluster = new TestCluster(names, ports, timings, { flags: [] });
    for (const [i, port] of ports.splice(2 * names.length).entries()) {
      cluster.#relays.set(ports[i]!, { port, relay: new Relay(port, ports[i]!) });
    }
    for (const name of names) cluster.startNode(name);
    await cluster.waitForLeader();
    return cluster;
  }

  // Returns the relay through which the other nodes reach one port of the node `name`.
  relayTo(name: string, protocol: "grpc" | "http"): Relay {
    return this.#relays.get((protocol === "grpc" ? this.#grpc : this.#http).get(name)!)!.relay;
  }

  // Sends a signal. After SIGSTOP, the node keeps its connections open but sends nothing until SIGCONT.
  signal(name: string, signal: "SIGSTOP" | "SIGCONT"): void {
    this.#processes.get(name)!.kill(signal);
  }

  url(name = this.names[0]!): string {
    return `http://127.0.0.1:${this.#http.get(name)}`;
  }

  // Sends SIGKILL. Resolves when the process has ended.
  async kill(name: string): Promise<void> {
    const child = this.#processes.get(name)!;
    this.#processes.delete(name);
    await terminate(child, "SIGKILL");
  }

  // Kills all nodes, and restarts the first one as the only member of a new cluster.
  async continueAlone(): Promise<void> {
    await Promise.all(this.names.map((name) => this.kill(name)));
    execFileSync(SERVER, ["-recover", join(this.#directory, this.names[0]!), "-new-cluster"], { input: "yes\n" });
    this.startNode(this.names[0]!);
    await this.waitForLeader();
  }

  // Reserves the addresses of a node that will be added later.
  async reserveAddresses(name: string): Promise<{ grpc: string; http: string }> {
    const [http, grpc] = await freePorts(2);
    this.#http.set(name, http!);
    this.#grpc.set(name, grpc!);
    return { grpc: `127.0.0.1:${grpc}`, http: `127.0.0.1:${http}` };
  }

  // Starts a new node, which joins the cluster by contacting the node `via`. Call reserveAddresses(name) first.
  join(name: string, via = this.names[0]!): void {
    this.#start(name, ["-join", this.url(via)]);
  }

  startNode(name: string): void {
    const others = this.names.filter((other) => other !== name);
    const list = (ports: ReadonlyMap<string, number>, of: readonly string[]) =>
      of.map((each) => `${each}=127.0.0.1:${this.#relays.get(ports.get(each)!)?.port ?? ports.get(each)}`).join(",");
    this.#start(name, [
      ...["-http-peers", list(this.#http, this.names)],
      ...(others.length > 0 ? ["-peers", list(this.#grpc, others)] : []),
    ]);
  }

  #start(name: string, more: readonly string[]): void {
    const { election_timeout_ms, heartbeat_ms } = this.timingsAtStart;
    const flags = [
      ...[
        "-id",
        name,
        "-grpc-addr",
        `127.0.0.1:${this.#grpc.get(name)}`,
        "-http-addr",
        `127.0.0.1:${this.#http.get(name)}`,
      ],
      ...["-data-dir", join(this.#directory, name)],
      ...["-election-timeout", String(election_timeout_ms), "-heartbeat", String(heartbeat_ms)],
      ...more,
      ...this.access.flags,
    ];
    const log = openSync(join(this.#directory, `${name}.log`), "a");
    const child = spawn(SERVER, flags, { stdio: ["ignore", log, log] });
    running.add(child);
    child.once("exit", () => running.delete(child));
    this.#processes.set(name, child);
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#processes.values()].map((child) => terminate(child, "SIGTERM")));
    for (const { relay } of this.#relays.values()) relay.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async get<Data>(path: string, name = this.names[0]!): Promise<Data> {
    const response = await fetch(this.url(name) + path, { headers: this.#headers() });
    return (await response.json()) as Data;
  }

  async post(path: string, body: unknown = {}, name = this.names[0]!): Promise<void> {
    await fetch(this.url(name) + path, { method: "POST", body: JSON.stringify(body), headers: this.#headers() });
  }

  // Sends a write, with bytes as they are and any other body as JSON. Returns the key's new version.
  async send(method: "PUT" | "DELETE", path: string, body: unknown, name = this.names[0]!): Promise<number> {
    const response = await fetch(this.url(name) + path, {
      method,
      body: body instanceof Uint8Array ? new Uint8Array(body) : (JSON.stringify(body) ?? null),
      headers: this.#headers(),
    });
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${await response.text()}`);
    return Number(response.headers.get("ETag")?.replaceAll('"', ""));
  }

  #headers(): Record<string, string> {
    return this.access.token ? { Authorization: `Bearer ${this.access.token}` } : {};
  }

  async leader(): Promise<string> {
    const runningNode = [...this.#processes.keys()][0]!;
    return (await this.get<Cluster>("/api/cluster", runningNode)).leader_id;
  }

  async waitForLeader(): Promise<void> {
    await eventually("all nodes follow one leader", async () => {
      const { nodes, leader_id } = await this.get<Cluster>("/api/cluster");
      return leader_id !== "" && nodes.every((node) => node.reachable && node.leader_id === leader_id);
    });
  }

  async rules(): Promise<number> {
    const { peers } = await this.get<{ peers: PeerRules[] }>("/api/cluster/chaos/state");
    return peers.reduce((total, { rules }) => total + rules.length, 0);
  }

  async timings(): Promise<[election_timeout_ms: number, heartbeat_ms: number][]> {
    const { nodes } = await this.get<{ nodes: NodeConfig[] }>("/api/cluster/config");
    return nodes.map(({ election_timeout_ms, heartbeat_ms }) => [election_timeout_ms, heartbeat_ms]);
  }
}

export async function terminate(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const gone = new Promise((resolve) => child.once("exit", resolve));
  child.kill(signal);
  await gone;
}

// The tests of `make test` run at the same time, and own the ports below these (PortBlocks in test_cluster.cc). The
// system uses those above for outgoing connections.
const [FIRST_PORT, PORT_COUNT] = [32_000, 768];
let nextPort = Math.floor(Math.random() * PORT_COUNT);

// Returns ports that stay free, also while their server is down.
export async function freePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  while (ports.size < count) {
    const port = FIRST_PORT + (nextPort++ % PORT_COUNT);
    if (await isFree(port)) ports.add(port);
  }
  return [...ports];
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}
