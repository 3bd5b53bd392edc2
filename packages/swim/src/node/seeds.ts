import { randomBetween, randomRatio, shuffle } from '@konsul/runtime/core/internal';
import {
  backoffMs,
  type Cancel,
  type Clock,
  type Endpoint,
  formatEndpoint,
  type Logger,
  type OptionRule,
  option,
  type Rng,
} from '@konsul/runtime/internal';
import { formatAddress, parseAddress } from '../core/address.js';
import type { JoinFailure } from '../core/effect.js';
import { isSwimError, refuseOption } from '../errors.js';
import { keyringOf } from '../keyring.js';
import type { SwimTransport } from '../transport.js';
import type { MemberlistCodecOptions } from '../wire/memberlist-codec.js';
import { type HostLookup, readAddress, resolveEach, systemLookup } from './addresses.js';
import { JoinLog } from './join-log.js';

const DEFAULT_INTERVAL_MS = 10_000;
const FIRST_RETRY_MS = 250;
const JITTER_RATIO = 0.1;
/** In a larger cluster, about this many members ask in each interval. */
const ASKING_MEMBER_COUNT = 8;
/** The addresses that a round asks together. The first few usually know all the others. */
const BATCH_COUNTS = [3, 8, 8, 8];
/**
 * The rounds that skip a seed which accepts joins but is no member's address, such as a load
 * balancer. Each join with it is an exchange of the full state.
 */
const ALIAS_ROUND_COUNT = 9;

/** The options that keep a member joined. */
export interface SeedOptions {
  /**
   * Addresses and DNS names (`host` or `host:port`) that are resolved and joined for as long as the
   * member runs, so that separate parts of a cluster merge. Whoever answers there is joined, so this
   * demands a label, a keyring, or a transport with `isAuthenticated`. Default none.
   */
  readonly seeds?: readonly string[];
  /** Time between two lookups of the seeds, 1 ms to a day. Default 10 s. */
  readonly seedIntervalMs?: number;
}

/** The rules for {@link SeedOptions}; packages above use them too. */
export const SEED_OPTION_RULES: Readonly<Record<keyof SeedOptions, OptionRule>> = {
  seeds: option.texts,
  seedIntervalMs: option.number(1, 86_400_000),
};

/**
 * Checks that the seeds are addresses, and that something keeps out other clusters.
 *
 * @throws SwimError INVALID_CONFIG.
 */
export function checkSeeds(
  { seeds = [], transport }: SeedOptions & { readonly transport?: SwimTransport },
  wire: MemberlistCodecOptions = {},
): void {
  if (seeds.length === 0) return;
  for (const seed of seeds) {
    try {
      readAddress(seed, 1);
    } catch (error) {
      refuseOption(`seeds: ${isSwimError(error) ? error.detail : String(error)}`);
    }
  }
  const { label = '', keyring = [], verifyIncoming = true } = wire;
  const isEncrypted = verifyIncoming && keyringOf(keyring).cipherKeys().length > 0;
  if (label !== '' || isEncrypted || transport?.isAuthenticated === true) return;
  refuseOption(
    'seeds needs a label, a keyring or a TLS transport, because a member of another cluster may ' +
      "get a seed's address; give all members the same label, such as wire: { label: 'my-service' }",
  );
}

/** The member that seeds are asked for. */
export interface SeedsParts {
  readonly options: SeedOptions & { readonly lookup?: HostLookup };
  readonly defaultPort: number;
  /** The number of live members, including this one. */
  readonly liveCount: () => number;
  readonly isLiveAt: (endpoint: Endpoint) => boolean;
  /** Joins the peers, and returns those that failed. May reject once a signal is aborted. */
  readonly join: (peers: readonly Endpoint[]) => Promise<readonly JoinFailure[]>;
  /** Each of them ends the asking. */
  readonly signals: readonly AbortSignal[];
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
}

/**
 * Resolves the seeds at once and then in every interval, and joins those addresses at which no live
 * member is known. So a whole cluster pays only for the lookups.
 */
export function askSeeds(parts: SeedsParts): void {
  if ((parts.options.seeds ?? []).length > 0) new Seeds(parts).start();
}

class Seeds {
  readonly #parts: SeedsParts;
  readonly #log: JoinLog;
  /** The rounds that are left to skip, by address. */
  #skips = new Map<string, number>();
  #aloneCount = 0;
  #cancel: Cancel | undefined;

  constructor(parts: SeedsParts) {
    this.#parts = parts;
    this.#log = new JoinLog(parts);
  }

  get #isEnded(): boolean {
    return this.#parts.signals.some(({ aborted }) => aborted);
  }

  start(): void {
    for (const signal of this.#parts.signals) {
      signal.addEventListener('abort', () => this.#cancel?.(), { once: true });
    }
    void this.#round();
  }

  async #round(): Promise<void> {
    const { clock, rng, liveCount, logger } = this.#parts;
    try {
      if (randomRatio(rng) * liveCount() < ASKING_MEMBER_COUNT) await this.#ask();
    } catch (error) {
      if (!this.#isEnded) logger.error('the seeds could not be asked', { error });
    }
    if (this.#isEnded) return;
    this.#cancel = clock.schedule(clock.nowMs() + this.#pauseMs(), () => void this.#round());
  }

  /** A member that is alone asks sooner at first, since its peers may be starting too. */
  #pauseMs(): number {
    const { options, rng, liveCount } = this.#parts;
    const { seedIntervalMs = DEFAULT_INTERVAL_MS } = options;
    this.#aloneCount = liveCount() > 1 ? 0 : this.#aloneCount + 1;
    if (this.#aloneCount === 0) {
      return seedIntervalMs * randomBetween(rng, 1 - JITTER_RATIO, 1 + JITTER_RATIO);
    }
    return backoffMs(this.#aloneCount, { minMs: FIRST_RETRY_MS, maxMs: seedIntervalMs, rng });
  }

  async #ask(): Promise<void> {
    const { isLiveAt, rng } = this.#parts;
    const endpoints = await this.#resolve();
    let waiting = shuffle(rng, this.#withoutSkipped(endpoints));
    for (const count of BATCH_COUNTS) {
      waiting = waiting.filter((endpoint) => !isLiveAt(endpoint));
      if (waiting.length === 0 || this.#isEnded) break;
      await this.#join(waiting.splice(0, count));
    }
    for (const endpoint of endpoints) if (isLiveAt(endpoint)) this.#log.reached(endpoint);
  }

  async #resolve(): Promise<readonly Endpoint[]> {
    const { options, defaultPort } = this.#parts;
    const { seeds = [], lookup = systemLookup } = options;
    const { endpoints, failures } = await resolveEach(seeds, { defaultPort, lookup });
    if (this.#isEnded) return [];
    this.#log.failed(failures);
    for (const seed of seeds) {
      const given = readAddress(seed, defaultPort);
      const isFailed = failures.some(({ peer }) => peer.host === given.host);
      if (parseAddress(given.host) === undefined && !isFailed) this.#log.reached(given);
    }
    return [...new Map(endpoints.map(canonical).map((one) => [formatEndpoint(one), one])).values()];
  }

  /** Counts this round for the skipped seeds. A member that is alone skips none. */
  #withoutSkipped(endpoints: readonly Endpoint[]): readonly Endpoint[] {
    const skips = this.#parts.liveCount() > 1 ? this.#skips : new Map<string, number>();
    const left = [...skips].filter(([, count]) => count > 1);
    this.#skips = new Map(left.map(([address, count]) => [address, count - 1]));
    return endpoints.filter((endpoint) => !skips.has(formatEndpoint(endpoint)));
  }

  async #join(peers: readonly Endpoint[]): Promise<void> {
    const { join, isLiveAt, liveCount } = this.#parts;
    const countBefore = liveCount();
    const failures = await join(peers);
    this.#log.failed(failures);
    for (const peer of peers) {
      if (failures.some((failure) => failure.peer === peer)) continue;
      this.#log.reached(peer);
      const isAlias = !isLiveAt(peer) && liveCount() === countBefore;
      if (isAlias) this.#skips.set(formatEndpoint(peer), ALIAS_ROUND_COUNT);
    }
  }
}

/** The endpoint with its host as members have it, since an IPv6 address has many spellings. */
function canonical(endpoint: Endpoint): Endpoint {
  const address = parseAddress(endpoint.host);
  return address === undefined ? endpoint : { ...endpoint, host: formatAddress(address) };
}
