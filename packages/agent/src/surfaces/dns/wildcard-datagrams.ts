import { isIPv6 } from 'node:net';
import {
  type Clock,
  createUdpTransport,
  type DatagramHandler,
  type DatagramTransport,
  type Endpoint,
  type Logger,
  type Metrics,
  machineAddresses,
  type UdpTransport,
  type UdpTransportOptions,
} from '@konsul/runtime';
import { listenHost } from '../../kit/open-listener.js';

const ADDRESS_COUNT_MAX = 256;
/** The least time between two searches for new addresses. */
const SEARCH_PAUSE_MS = 1000;
/** A large routing table makes a search slow, so the pause is at least this multiple of its time. */
const SEARCH_PAUSE_FACTOR = 50;
/** The most new addresses that answer one query. */
const GUESS_COUNT_MAX = 4;

export interface WildcardOptions extends Endpoint {
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Lists the machine's addresses. Default: those of its interfaces. */
  readonly addresses?: () => readonly string[];
}

interface Sender extends Endpoint {
  /** The sockets of the addresses to which the sender may have sent its datagram. */
  readonly sockets?: readonly DatagramTransport[];
}

/**
 * UDP on a wildcard address, with answers from the address that was asked, since resolvers drop all
 * others. Node does not tell a datagram's destination, so each address has a socket of its own. The
 * wildcard socket takes the rest, and keeps other programs off the port.
 *
 * A datagram at the wildcard socket starts a search for new addresses, so an idle agent does no
 * work. Other programs can bind the port while a socket is added. So an address keeps its socket
 * when it goes, as a floating one does, and only an address that can be bound opens the port.
 */
export class WildcardDatagrams implements DatagramTransport {
  readonly #options: WildcardOptions;
  /** A socket by its address. Undefined if the address did not get one; it is not tried again. */
  readonly #sockets = new Map<string, UdpTransport | undefined>();
  #port = 0;
  #receive: DatagramHandler = () => undefined;
  #isClosed = false;
  #hasWarnedOfLimit = false;
  #nextSearchAtMs = Number.NEGATIVE_INFINITY;
  /** The addresses that the latest search has found. */
  #latest: Promise<readonly string[]> = Promise.resolve([]);

  constructor(options: WildcardOptions) {
    this.#options = options;
  }

  async listen(receive: DatagramHandler): Promise<Endpoint> {
    const { host } = this.#options;
    this.#port = this.#options.port || (await freePort(host));
    this.#receive = receive;
    try {
      const found = await this.#newAddresses();
      return await this.#open({ host, bindOthers: () => this.#openEach(found) });
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  /** @param to - the object that the handler got as the sender. */
  send(to: Sender, bytes: Uint8Array): void {
    for (const socket of to.sockets ?? [this.#wildcard]) socket?.send(to, bytes);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(Array.from(this.#sockets.values(), (socket) => socket?.close()));
  }

  get #wildcard(): UdpTransport | undefined {
    return this.#sockets.get(this.#options.host);
  }

  async #open(options: Omit<UdpTransportOptions, 'port'>): Promise<Endpoint> {
    if (this.#isClosed) throw new Error('transport is closed');
    const { logger, metrics } = this.#options;
    const socket = createUdpTransport({ logger, metrics, port: this.#port, ...options });
    this.#sockets.set(options.host, socket);
    const [sockets, isWildcard] = [[socket], socket === this.#wildcard];
    return await socket.listen(({ host, port }, bytes) => {
      const from: Sender = { host, port, sockets };
      if (isWildcard && needsSocket(host)) void this.#receiveAtUnknown(from, bytes);
      else this.#receive(from, bytes);
    });
  }

  /** @throws if another program has one of the addresses, and so would answer in the agent's place. */
  async #openEach(hosts: readonly string[]): Promise<void> {
    let taken: unknown;
    for (const host of hosts) {
      await this.#open({ host }).catch((error: NodeJS.ErrnoException) => {
        if (error.code === 'EADDRINUSE') taken ??= error;
        else this.#warn({ error });
      });
    }
    if (taken !== undefined) throw taken;
  }

  /** The query was probably for a new address. Each of those answers, and the resolver takes one. */
  async #receiveAtUnknown(from: Sender, bytes: Uint8Array): Promise<void> {
    if (this.#options.clock.nowMs() >= this.#nextSearchAtMs) this.#latest = this.#search();
    const guesses = (await this.#latest)
      .filter((host) => isIPv6(host) === isIPv6(from.host))
      .slice(-GUESS_COUNT_MAX)
      .flatMap((host) => this.#sockets.get(host) ?? []);
    const sender: Sender = { ...from, sockets: [...guesses, ...(from.sockets ?? [])] };
    if (!this.#isClosed) this.#receive(sender, bytes);
  }

  /** Gives each new address a socket. Never rejects. */
  async #search(): Promise<readonly string[]> {
    const { clock, logger } = this.#options;
    const startedAtMs = clock.nowMs();
    this.#nextSearchAtMs = Number.POSITIVE_INFINITY;
    const found = await this.#newAddresses();
    try {
      if (found.length > 0) await this.#wildcard?.bindOthers(() => this.#openEach(found));
    } catch (error) {
      const message =
        'DNS over UDP cannot listen on a new address; another program may answer there';
      if (!this.#isClosed) logger.error(message, { error });
    }
    const tookMs = clock.nowMs() - startedAtMs;
    this.#nextSearchAtMs = startedAtMs + Math.max(SEARCH_PAUSE_MS, SEARCH_PAUSE_FACTOR * tookMs);
    return found;
  }

  /** Lists the addresses that lack a socket and can have one, and counts them as tried. */
  async #newAddresses(): Promise<readonly string[]> {
    const present = new Set(this.#addresses());
    const found: string[] = [];
    for (const host of present) {
      if (!needsSocket(host) || this.#sockets.has(host) || !this.#makeRoom(present)) continue;
      // An IPv6 address cannot be bound before the system has checked that it is unique.
      if (!(await freePort(host).then(Boolean, () => false))) continue;
      this.#sockets.set(host, undefined);
      found.push(host);
    }
    return found;
  }

  /** At the limit, closes the socket of an address that is gone. @returns whether there is room. */
  #makeRoom(present: ReadonlySet<string>): boolean {
    const hosts = [...this.#sockets.keys()].filter((host) => host !== this.#options.host);
    if (hosts.length < ADDRESS_COUNT_MAX) return true;
    const gone = hosts.find((host) => !present.has(host));
    if (gone !== undefined) {
      void this.#sockets.get(gone)?.close();
      return this.#sockets.delete(gone);
    }
    if (!this.#hasWarnedOfLimit)
      this.#warn({ addressCount: present.size, limit: ADDRESS_COUNT_MAX });
    this.#hasWarnedOfLimit = true;
    return false;
  }

  #addresses(): readonly string[] {
    const { host, addresses } = this.#options;
    try {
      return addresses?.() ?? addressesBehind(host);
    } catch (error) {
      // Only the start warns, since a sandbox refuses every search.
      if (this.#wildcard === undefined) this.#warn({ error });
      return [];
    }
  }

  #warn(fields: Readonly<Record<string, unknown>>): void {
    const message = 'DNS over UDP may answer from another address than the one that was asked';
    if (!this.#isClosed) this.#options.logger.warn(message, fields);
  }
}

async function freePort(host: string): Promise<number> {
  const trial = createUdpTransport({ host, port: 0 });
  return (await trial.listen(() => undefined).finally(() => trial.close())).port;
}

/**
 * The system chooses the right source on loopback. It does so for link-local IPv6 addresses too, by
 * the caller's scope, and each container adds one of those.
 */
function needsSocket(host: string): boolean {
  return host !== '127.0.0.1' && host !== '::1' && !host.startsWith('fe80:');
}

function addressesBehind(wildcard: string): readonly string[] {
  const takesIpv4 = wildcard === '0.0.0.0' || listenHost('0.0.0.0') === '::';
  return machineAddresses({ includesIdle: true })
    .filter(({ isIpv6 }) => (isIpv6 ? wildcard === '::' : takesIpv4))
    .map(({ address }) => address);
}
