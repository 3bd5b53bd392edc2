import { parseEndpoint, timeoutSignal } from '@konsul/runtime';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { hasReason } from '../../../../request/request-error.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { aclReplication } from '../acl-replication.js';
import { seenDatacenters } from './seen-datacenters.js';

const ANSWER_MS_MAX = 5000;
/** The other side of a network area dials at least every 30 s, until the area exists here. */
const DIALLED_MS = 90_000;
/** Peers state their own datacenters, and could invent any number of them. */
const DIALLER_COUNT_MAX = 100;

/** What a leader has learnt from the datacenters that could list its own as a member. */
export interface Answers {
  /** The datacenters that have shown their members, or belong to no federation. */
  readonly answered: readonly string[];
  /** The others that this server knows of. */
  readonly unanswered: readonly string[];
  /** Whether `retry_join_wan` names other servers, and no other datacenter has been seen. */
  readonly isSearching: boolean;
}

/**
 * Finds out which datacenters cannot count this one as a member. Members of a federation call all
 * others by themselves. A datacenter without a federation calls nobody, so it must be asked.
 */
export class MembershipInquiry {
  readonly #server: ServerParts;
  readonly #seen: () => readonly string[];
  readonly #unfederated = new Set<string>();
  readonly #asking = new Set<string>();
  /** Network areas are lost with the data, so their peers are known only by their attempts. */
  readonly #dialledAtMs = new Map<string, number>();

  constructor(server: ServerParts) {
    this.#server = server;
    this.#seen = seenDatacenters({
      wideMembers: () => server.widePools().flatMap((pool) => pool.members()),
      reached: () => server.use(reachServer).reach.routes.map(({ datacenter }) => datacenter),
    });
    server.listener.onUnserved = (datacenter) => this.noteDialler(datacenter);
  }

  /** Notes a datacenter that has tried to reach this one, perhaps over a link that is lost here. */
  noteDialler(datacenter: string): void {
    const isKept = this.#dialledAtMs.has(datacenter) || this.#diallers().length < DIALLER_COUNT_MAX;
    if (isKept) this.#dialledAtMs.set(datacenter, this.#server.context.clock.nowMs());
  }

  /** @param federated the datacenters that have shown their members. */
  answers(federated: readonly string[]): Answers {
    const { datacenter } = this.#server.context.config;
    const others = [...new Set([...this.#seen(), ...this.#diallers()])].filter(
      (name) => name !== datacenter,
    );
    const isAnswered = (name: string): boolean =>
      this.#unfederated.has(name) || federated.includes(name);
    return {
      answered: others.filter(isAnswered),
      unanswered: others.filter((name) => !isAnswered(name)),
      isSearching: others.length === 0 && this.#namesOtherServers(),
    };
  }

  /** Asks a datacenter whether it has a federation, unless that question is under way. */
  async ask(datacenter: string): Promise<void> {
    if (this.#asking.has(datacenter)) return;
    this.#asking.add(datacenter);
    const { requester, context } = this.#server;
    try {
      const signal = timeoutSignal(context.clock, ANSWER_MS_MAX);
      const { primary } = await requester().serve(aclReplication, {}, { datacenter, signal });
      if (primary === '') this.#unfederated.add(datacenter);
    } catch (error) {
      // The first release lacks the question. It calls within a second if it lists this datacenter.
      if (hasReason(error, 'UNSUPPORTED')) this.#unfederated.add(datacenter);
    } finally {
      this.#asking.delete(datacenter);
    }
  }

  #diallers(): readonly string[] {
    const sinceMs = this.#server.context.clock.nowMs() - DIALLED_MS;
    for (const [name, atMs] of this.#dialledAtMs)
      if (atMs < sinceMs) this.#dialledAtMs.delete(name);
    return [...this.#dialledAtMs.keys()];
  }

  #namesOtherServers(): boolean {
    const { context, wan } = this.#server;
    const { retryJoinWan, startJoinWan, ports } = context.config;
    return [...retryJoinWan, ...startJoinWan].some((address) => {
      const { host, port } = parseEndpoint(address, ports.serfWan) ?? {};
      return !wan
        ?.members()
        .some(({ endpoint }) => endpoint.host === host && endpoint.port === port);
    });
  }
}
