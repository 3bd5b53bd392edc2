import { isIP } from 'node:net';
import { parseEndpoint, timeoutSignal } from '@konsul/runtime/internal';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { hasReason } from '../../../../request/request-error.js';
import { isTenant } from '../../../links/areas/trust.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { aclReplication } from '../acl-replication.js';

const ANSWER_MS_MAX = 5000;
/** The other side of a network area dials at least every 30 s, until the area exists here. */
export const DIALLED_MS = 90_000;
/** Peers state their own datacenters, and could invent any number of them. */
export const DIALLER_COUNT_MAX = 100;
/**
 * How long after its start a server waits for the rest of `retry_join_wan`, once it has found some
 * datacenter. That one may be emptied too, but the other addresses may also be out of date.
 */
const SEARCH_MS = 300_000;

/** The answers of the datacenters that could list this one as a member. */
export interface Answers {
  /** The datacenters that have shown their members, or belong to no federation. */
  readonly answered: readonly string[];
  /** The others that this server knows of. */
  readonly unanswered: readonly string[];
  /** Whether `retry_join_wan` names servers that have not been found, and are still awaited. */
  readonly isSearching: boolean;
}

/**
 * Finds out which datacenters cannot count this one as a member. Members of a federation call all
 * others by themselves. A datacenter without a federation calls nobody, so it must be asked.
 */
export class MembershipInquiry {
  readonly #server: ServerParts;
  readonly #startedAtMs: number;
  readonly #unfederated = new Set<string>();
  readonly #asking = new Set<string>();
  /** Network areas are lost with the data, so their peers are known only by their attempts. */
  readonly #dialledAtMs = new Map<string, number>();
  /** Whether another datacenter has ever answered, or has been seen to leave. */
  #hasFoundOther = false;

  constructor(server: ServerParts) {
    this.#server = server;
    this.#startedAtMs = server.context.clock.nowMs();
  }

  /** Notes a datacenter that has tried to reach this one, perhaps over a link that is lost here. */
  noteDialler(datacenter: string): void {
    const isKept = this.#dialledAtMs.has(datacenter) || this.#dialledAtMs.size < DIALLER_COUNT_MAX;
    if (isKept) this.#dialledAtMs.set(datacenter, this.#server.context.clock.nowMs());
  }

  /** @param federated the datacenters that have shown their members. */
  answers(federated: readonly string[]): Answers {
    const { context, holder } = this.#server;
    const isAnswered = (name: string): boolean =>
      this.#unfederated.has(name) || federated.includes(name);
    const { present, left } = this.#inPools();
    this.#forgetDiallers((name) => isAnswered(name) || present.has(name) || left.has(name));
    const reached = this.#server.use(reachServer).reach.routes.map(({ datacenter }) => datacenter);
    const others = [...new Set([...present, ...reached, ...this.#dialledAtMs.keys()])]
      .filter((name) => name !== context.config.datacenter && !isTenant(holder.state, name))
      .sort();
    const answered = others.filter(isAnswered);
    this.#hasFoundOther ||= answered.length > 0 || left.size > 0;
    return {
      answered,
      unanswered: others.filter((name) => !isAnswered(name)),
      isSearching: others.every(isAnswered) && this.#isSearching(),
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
      // A hub denies the question to its tenants, which it never lists.
      if (hasReason(error, 'DENIED')) this.#unfederated.add(datacenter);
    } finally {
      this.#asking.delete(datacenter);
    }
  }

  /** The other datacenters in the gossip pools: those whose servers have all left, and the rest. */
  #inPools(): { readonly present: ReadonlySet<string>; readonly left: ReadonlySet<string> } {
    const { context, widePools } = this.#server;
    const present = new Set<string>();
    const left = new Set<string>();
    for (const { tags, status } of widePools().flatMap((pool) => pool.members())) {
      const name = decodeServerTags(tags)?.datacenter;
      if (name === undefined || name === context.config.datacenter) continue;
      (status === 'left' ? left : present).add(name);
    }
    for (const name of present) left.delete(name);
    return { present, left };
  }

  /** Silence alone is no reason to forget a dialler, since it may merely be cut off. */
  #forgetDiallers(isKnownOtherwise: (datacenter: string) => boolean): void {
    const sinceMs = this.#server.context.clock.nowMs() - DIALLED_MS;
    for (const [name, atMs] of this.#dialledAtMs)
      if (atMs < sinceMs && isKnownOtherwise(name)) this.#dialledAtMs.delete(name);
  }

  #isSearching(): boolean {
    const { context, wan } = this.#server;
    if (this.#hasFoundOther && context.clock.nowMs() - this.#startedAtMs >= SEARCH_MS) return false;
    const { retryJoinWan, startJoinWan, ports } = context.config;
    return [...retryJoinWan, ...startJoinWan].some((address) => {
      const { host, port } = parseEndpoint(address, ports.serfWan) ?? {};
      // A host name matches no member, so it may stand for the datacenter that was found.
      if (this.#hasFoundOther && isIP(host ?? '') === 0) return false;
      return !wan
        ?.members()
        .some(({ endpoint }) => endpoint.host === host && endpoint.port === port);
    });
  }
}
