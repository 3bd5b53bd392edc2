import type { Socket } from 'node:net';
import { shuffle } from '@konsul/runtime/core/internal';
import type { Place } from '../core/proxy-plan.js';
import { nodeLabelOf, parseWantedServer } from '../core/server-traffic.js';
import {
  ACCESS_DENIED,
  INTERNAL_ERROR,
  type Refusal,
  refusal,
  UNRECOGNIZED_NAME,
} from '../wire/tls-alert.js';
import { callAgent } from './agent-call.js';
import { dial } from './dial.js';
import type { MeshWorld } from './mesh-world.js';

/**
 * Selects the members that are servers with `wan_gateway`; a gateway exposes no other server. The list
 * comes from gossip instead of the catalogue, so that a datacenter without a leader can be reached.
 */
const SERVERS_FILTER = '"wan_gateway" in Tags';
/** A cached list of this age is refreshed when it is used. */
const FRESH_MS = 1000;
const READ_MS_MAX = 2000;
/** How long the known servers stay in use once the agent returns an empty list. */
const EMPTY_MS_MAX = 30_000;
/**
 * Maximum number of source datacenters in metric labels; further ones are labelled `unknown`. The
 * limit is needed because callers name their datacenter without proof.
 */
const SOURCE_COUNT_MAX = 100;
const ALIVE = 1;
const LEFT = 3;

interface KnownServer extends Place {
  readonly node: string;
  readonly isAlive: boolean;
}

/** A connection to a server, with the caller's datacenter; or the reason why there is none. */
export type ServerPassage = { readonly target: Socket; readonly source: string } | Refusal;

/** The part of a gateway that connects servers of other datacenters with those of its own. */
export class ServerHandler {
  readonly #world: MeshWorld;
  readonly #datacenter: string;
  readonly #sources = new Set<string>();
  #servers: readonly KnownServer[] = [];
  #readAtMs = -Infinity;
  #emptySinceMs: number | undefined;
  #reading: Promise<void> | undefined;

  constructor(world: MeshWorld, datacenter: string) {
    this.#world = world;
    this.#datacenter = datacenter.toLowerCase();
  }

  /**
   * Connects to the server that the name in a TLS hello asks for. Never rejects: a failure resolves
   * with a `Refusal`.
   */
  async open(serverName: string): Promise<ServerPassage> {
    const wanted = parseWantedServer(serverName);
    if (wanted === undefined || !['', this.#datacenter].includes(wanted.datacenter))
      return refusal(UNRECOGNIZED_NAME, `no server of ${this.#datacenter}: "${serverName}"`);
    const isWanted = ({ node }: KnownServer): boolean => wanted.node === '' || node === wanted.node;
    const reading = this.#refresh();
    if (!this.#servers.some(isWanted)) await reading;
    if (this.#servers.length === 0) {
      const text = "no server has wan_gateway set, or the gateway's token lacks node:read for them";
      return refusal(ACCESS_DENIED, text);
    }
    // Gossip can be wrong, so a server that it reports as failed is tried, too.
    const servers = shuffle(this.#world.rng, this.#servers.filter(isWanted)).sort(
      (a, b) => Number(b.isAlive) - Number(a.isAlive),
    );
    let failure = refusal(UNRECOGNIZED_NAME, `no server "${wanted.node}" has wan_gateway set`);
    for (const server of servers) {
      try {
        const target = await dial(server, this.#world.clock);
        return { target, source: this.#labelOf(wanted.source) };
      } catch (error) {
        failure = refusal(INTERNAL_ERROR, `server "${server.node}" is not reached: ${error}`);
      }
    }
    return failure;
  }

  #labelOf(source: string): string {
    if (source !== '' && this.#sources.size < SOURCE_COUNT_MAX) this.#sources.add(source);
    return this.#sources.has(source) ? source : 'unknown';
  }

  /** Refreshes the list if it is old. If the agent does not answer, the old list stays in use. */
  async #refresh(): Promise<void> {
    const { clock, logger } = this.#world;
    if (clock.nowMs() - this.#readAtMs < FRESH_MS) return;
    this.#reading ??= this.#read()
      .catch((error: unknown) => logger.warn('the list of servers may be outdated', { error }))
      .finally(() => {
        this.#readAtMs = clock.nowMs();
        this.#reading = undefined;
      });
    await this.#reading;
  }

  async #read(): Promise<void> {
    const call = { query: { filter: SERVERS_FILTER }, timeoutMs: READ_MS_MAX };
    const members = (await callAgent(this.#world, 'GET /v1/agent/members', call)).json();
    const servers = (members ?? [])
      .filter(({ Status }) => Status !== LEFT)
      .map(({ Name, Addr, Status, Tags }) => ({
        ...{ host: Addr, port: Number(Tags['port']) },
        ...{ node: nodeLabelOf(Name), isAlive: Status === ALIVE },
      }));
    const nowMs = this.#world.clock.nowMs();
    this.#emptySinceMs = servers.length > 0 ? undefined : (this.#emptySinceMs ?? nowMs);
    // Keep the known servers for a while if the list is empty: an agent that has just restarted
    // knows no other member yet.
    if (this.#emptySinceMs === undefined || nowMs - this.#emptySinceMs >= EMPTY_MS_MAX)
      this.#servers = servers;
  }
}
