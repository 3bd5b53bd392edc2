import {
  type Cancel,
  type Clock,
  createUdpTransport,
  type DatagramHandler,
  type DatagramTransport,
  type Endpoint,
  type Logger,
  type Metrics,
  machineAddresses,
  silentLogger,
  type UdpTransport,
  type UdpTransportOptions,
} from '@konsul/runtime/internal';
import { listenHost } from '../../kit/open-listener.js';

const LOOPBACK = '127.0.0.1';
const ADDRESS_COUNT_MAX = 256;
/** The least time between two searches for new addresses. */
const SEARCH_PAUSE_MS = 1000;
/** A large routing table makes a search slow, so the pause grows to this multiple of its time. */
const SEARCH_PAUSE_FACTOR = 200;
const SEARCH_PAUSE_MS_MAX = 30_000;

export interface WildcardOptions extends Endpoint {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Lists the machine's addresses. Default: those of its interfaces. */
  readonly addresses?: () => readonly string[];
}

interface Sender extends Endpoint {
  /** The socket at which the sender's datagram has arrived. */
  readonly socket?: DatagramTransport;
}

/**
 * UDP on a wildcard address, with answers from the address that was asked, since resolvers drop all
 * others. Node does not tell a datagram's destination, so each address has a socket of its own. The
 * wildcard socket takes the rest, and keeps other programs off the port.
 *
 * That socket hears no IPv6 afterwards (see `bindOthers`), so new addresses are found by polling.
 * Other programs can bind the port while a socket is added. So an address keeps its socket when it
 * goes, as a floating one does, and only an address that can be bound opens the port.
 */
export class WildcardDatagrams implements DatagramTransport {
  readonly #options: WildcardOptions;
  /** A socket by its address. Undefined if the address did not get one; it is not tried again. */
  readonly #sockets = new Map<string, UdpTransport | undefined>();
  #port = 0;
  #receive: DatagramHandler = () => undefined;
  #isClosed = false;
  #hasWarnedOfLimit = false;
  #cancelSearch: Cancel | undefined;

  constructor(options: WildcardOptions) {
    this.#options = options;
  }

  async listen(receive: DatagramHandler): Promise<Endpoint> {
    const { host } = this.#options;
    this.#port = this.#options.port || (await freePort(host));
    this.#receive = receive;
    try {
      const found = await this.#newAddresses();
      const bindOthers = async (): Promise<void> => {
        await this.#openEach(found);
        this.#searchAfter(SEARCH_PAUSE_MS);
      };
      const bound = await this.#open({ host, bindOthers });
      await this.#openLoopback(found);
      return bound;
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  /** @param to - the object that the handler got as the sender. */
  send(to: Sender, bytes: Uint8Array): void {
    (to.socket ?? this.#wildcard)?.send(to, bytes);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#cancelSearch?.();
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
    return await socket.listen(({ host, port }, bytes) => {
      const from: Sender = { host, port, socket };
      this.#receive(from, bytes);
    });
  }

  /** @throws if another program has one of the addresses, and so would answer in the agent's place. */
  async #openEach(hosts: readonly string[]): Promise<void> {
    let taken: unknown;
    for (const host of hosts) {
      await this.#open({ host }).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== 'EADDRINUSE') this.#warn({ error });
        // Without IPv4 on loopback, the wildcard socket itself holds `::1`, and answers there.
        else if (host !== '::1') taken ??= error;
      });
    }
    if (taken !== undefined) throw taken;
  }

  /**
   * Gives `127.0.0.1` a socket too, since the wildcard socket refuses queries while an address is added.
   * The wildcard socket must hold the port on another address meanwhile.
   */
  async #openLoopback(others: readonly string[]): Promise<void> {
    const held = others.find((host) => !host.startsWith('127.'));
    if (held === undefined || !takesIpv4(this.#options.host)) return;
    const open = async (): Promise<void> => {
      await this.#open({ host: LOOPBACK }).catch((error: unknown) => this.#warn({ error }));
    };
    await this.#wildcard?.bindOthers(open, held);
  }

  #searchAfter(pauseMs: number): void {
    const { clock } = this.#options;
    if (!this.#isClosed)
      this.#cancelSearch = clock.schedule(clock.nowMs() + pauseMs, () => void this.#search());
  }

  /** Gives each new address a socket. Never rejects. */
  async #search(): Promise<void> {
    const { clock, logger } = this.#options;
    const startedAtMs = clock.nowMs();
    const found = await this.#newAddresses();
    try {
      if (found.length > 0) await this.#wildcard?.bindOthers(() => this.#openEach(found));
    } catch (error) {
      const message =
        'DNS over UDP cannot listen on a new address; another program may answer there';
      if (!this.#isClosed) logger.error(message, { error });
    }
    const tookMs = clock.nowMs() - startedAtMs;
    this.#searchAfter(
      Math.min(SEARCH_PAUSE_MS_MAX, Math.max(SEARCH_PAUSE_MS, SEARCH_PAUSE_FACTOR * tookMs)),
    );
  }

  /** Lists the addresses that lack a socket and can have one, and counts them as tried. */
  async #newAddresses(): Promise<readonly string[]> {
    const present = new Set(this.#addresses());
    const found: string[] = [];
    for (const host of present) {
      if (host === LOOPBACK || this.#sockets.has(host) || !this.#makeRoom(present)) continue;
      // An IPv6 address cannot be bound before the system has checked that it is unique.
      if (!(await freePort(host).then(Boolean, () => false))) continue;
      this.#sockets.set(host, undefined);
      found.push(host);
    }
    return found;
  }

  /** At the limit, closes the socket of an address that is gone. @returns whether there is room. */
  #makeRoom(present: ReadonlySet<string>): boolean {
    const hosts = [...this.#sockets.keys()].filter(
      (host) => host !== this.#options.host && host !== LOOPBACK,
    );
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
  const trial = createUdpTransport({ host, port: 0, logger: silentLogger });
  return (await trial.listen(() => undefined).finally(() => trial.close())).port;
}

function takesIpv4(wildcard: string): boolean {
  return wildcard === '0.0.0.0' || listenHost('0.0.0.0') === '::';
}

/** Link-local IPv6 addresses are left out, since each container adds one. */
function addressesBehind(wildcard: string): readonly string[] {
  const hasIpv4 = takesIpv4(wildcard);
  return machineAddresses({ includesIdle: true })
    .filter(({ isIpv6, address }) =>
      isIpv6 ? wildcard === '::' && !address.startsWith('fe80:') : hasIpv4,
    )
    .map(({ address }) => address);
}
