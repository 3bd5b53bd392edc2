import { ApiClient, fetchTransport, isApiError } from '@konsul/client/fetch';
import type { Clock } from '@konsul/runtime';
import { AgentChild } from './agent-child.js';
import { type DemoPlace, type DemoPlaces, type DemoSite, httpAddressOf } from './places.js';
import { type ProgressBoard, READY } from './progress-board.js';
import { formatSeconds } from './screen.js';
import { type DemoNode, type DemoTopology, poolOf } from './topology.js';
import { waitUntil } from './wait-until.js';

/**
 * Maximum time until the cluster is ready. Several processes start at once, perhaps on a busy
 * machine.
 */
const READY_TIMEOUT_MS = 120_000;
const POLL_INTERVAL_MS = 100;
const PROBE_TIMEOUT_MS = 2000;
/** The number of the status "alive" in the API. */
const ALIVE = 1;
const NO_LEADER = 'waits for a leader';

type Board = Pick<ProgressBoard, 'update'>;

export interface DemoClusterOptions extends DemoSite {
  /** The directory for the agents' data and logs. */
  readonly directory: string;
  readonly clock: Clock;
}

/** The agents of the demo as processes. */
export class DemoCluster {
  readonly #options: DemoClusterOptions;
  #children: readonly AgentChild[];
  readonly topology: DemoTopology;
  readonly places: DemoPlaces;
  readonly #clock: Clock;

  /** Starts all agents. */
  constructor(options: DemoClusterOptions) {
    this.#clock = options.clock;
    this.topology = options.topology;
    this.places = options.places;
    this.#options = options;
    this.#children = options.topology.nodes.map((node) => new AgentChild(node, options));
  }

  get children(): readonly AgentChild[] {
    return this.#children;
  }

  /** Restarts stopped agents with the data that they left on disk. */
  restart(nodes: readonly DemoNode[]): void {
    const labels = new Set(nodes.map(({ label }) => label));
    this.#children = this.#children.map((child) =>
      labels.has(child.node.label) ? new AgentChild(child.node, this.#options) : child,
    );
  }

  /** The process of a server, by its address in the output of commands. */
  childAt(address: string): AgentChild | undefined {
    return this.children.find(({ place }) => `${place.address}:${place.ports.server}` === address);
  }

  /**
   * The agent that receives the demo's commands for a datacenter: its first client agent of the
   * default segment, or its first server.
   */
  agentOf(datacenter: string): DemoNode {
    const agents = this.topology.nodes.filter((node) => node.datacenter === datacenter);
    const agent = agents.find((node) => !node.isServer && node.segment === '') ?? agents[0];
    if (agent === undefined) throw new Error(`the demo has no datacenter ${datacenter}`);
    return agent;
  }

  /** The processes of these agents. */
  childrenOf(nodes: readonly DemoNode[]): readonly AgentChild[] {
    return this.children.filter(({ node }) => nodes.some(({ label }) => label === node.label));
  }

  logTail(node: DemoNode): Promise<readonly string[]> {
    const [child] = this.childrenOf([node]);
    return child?.logTail() ?? Promise.resolve([]);
  }

  /**
   * Waits until every agent answers, knows a leader and sees all members of its gossip pool.
   *
   * Rejects if an agent has ended, or is not ready after two minutes.
   */
  async untilReady(board: Board, signal: AbortSignal): Promise<void> {
    await Promise.all(this.children.map((child) => this.#untilReady(child, board, signal)));
  }

  /** Stops all agents. Resolves when all their processes have ended. */
  async stop(): Promise<void> {
    await Promise.all(this.children.map((child) => child.stop()));
  }

  async #untilReady(child: AgentChild, board: Board, signal: AbortSignal): Promise<void> {
    const { node, pid, place } = child;
    const { label } = node;
    const address = httpAddressOf(place);
    const memberCount = poolOf(node, this.topology).length;
    let state = 'waits for its HTTP port';
    const isReady = await waitUntil(
      async () => {
        board.update({ label, address, pid, state });
        if (child.end !== undefined) throw new Error(`${label} has ended: ${child.end}`);
        state = await stateOf(place, { former: state, memberCount });
        if (state !== READY) return undefined;
        board.update({ label, address, pid, state });
        return true;
      },
      { clock: this.#clock, signal, timeoutMs: READY_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS },
    );
    if (isReady === undefined) {
      throw new Error(`${label} still ${state} after ${formatSeconds(READY_TIMEOUT_MS)}`);
    }
  }
}

/**
 * Describes what a starting agent is still waiting for. If the agent does not answer, returns
 * `former`, its previous description.
 */
async function stateOf(
  place: DemoPlace,
  { former, memberCount }: { readonly former: string; readonly memberCount: number },
): Promise<string> {
  const client = new ApiClient(fetchTransport({ address: httpAddressOf(place) }));
  const options = { timeoutMs: PROBE_TIMEOUT_MS };
  try {
    if ((await client.call('GET /v1/status/leader', options)) === '') return NO_LEADER;
    const members = await client.call('GET /v1/agent/members', options);
    const alive = (members ?? []).filter((member) => member.Status === ALIVE);
    return alive.length < memberCount ? 'waits for all members' : READY;
  } catch (error) {
    // An agent that knows no leader may also answer with an error status.
    return isApiError(error) && error.status !== undefined ? NO_LEADER : former;
  }
}
