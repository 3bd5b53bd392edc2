import { isIP } from 'node:net';
import type { CancelSignal, Clock, Endpoint } from '@konsul/runtime';
import { formatAddress, type HostLookup, parseAddress } from '@konsul/swim/internal';
import { Changes } from './waiting.js';

const LOOKUP_TIMEOUT_MS = 5_000;

/** The addresses of the entries of `peers`, and the entries that have none. */
export interface ResolvedPeers {
  readonly addresses: readonly Endpoint[];
  readonly unresolved: readonly string[];
}

/**
 * Resolves `peers` again and again, with at most one open lookup for each name. A lookup cannot be
 * cancelled, and the application's own lookups wait behind it for one of libuv's threads.
 */
export class PeerResolver {
  readonly peers: readonly Endpoint[];
  latest: ResolvedPeers = { addresses: [], unresolved: [] };
  readonly #lookup: HostLookup;
  readonly #changes: Changes;
  readonly #open = new Set<string>();
  /** The result of each name's last lookup, even if that came after its round. */
  readonly #answers = new Map<string, readonly string[]>();

  constructor(peers: readonly Endpoint[], lookup: HostLookup, clock: Clock) {
    this.peers = peers;
    this.#lookup = lookup;
    this.#changes = new Changes(clock, 250);
  }

  /**
   * Never rejects, and does not wait long for a name server.
   *
   * @param graceMs - the further wait while there is no address at all.
   */
  async resolve(signal?: CancelSignal, graceMs: number = 0): Promise<ResolvedPeers> {
    const { peers } = this;
    for (const { host } of peers) if (isIP(host) === 0) void this.#lookUp(host);
    const isDone = (): boolean => this.#open.size === 0 || signal?.aborted === true;
    await this.#changes.until(isDone, LOOKUP_TIMEOUT_MS);
    const hasAddress = (): boolean =>
      peers.some(({ host }) => isIP(host) !== 0 || this.#answers.get(host)?.[0] !== undefined);
    if (graceMs > 0 && !isDone())
      await this.#changes.until(() => isDone() || hasAddress(), graceMs);
    const lists = peers.map(({ host, port }) =>
      (this.#answers.get(host) ?? [host])
        .flatMap((text) => parseAddress(text) ?? [])
        .map((address) => ({ host: formatAddress(address), port, name: host })),
    );
    const unresolved = peers.filter((_, at) => lists[at]?.length === 0).map(({ host }) => host);
    this.latest = { addresses: lists.flat(), unresolved };
    return this.latest;
  }

  async #lookUp(name: string): Promise<void> {
    if (this.#open.has(name)) return;
    this.#open.add(name);
    try {
      this.#answers.set(name, (await this.#lookup(name)).map(String));
    } catch {
      this.#answers.delete(name);
    }
    this.#open.delete(name);
    this.#changes.notify();
  }
}
