import { Cancellation, type Clock, sleep, within } from '@konsul/runtime/internal';
import { catalogDatacenters } from '../../../features/data/catalog/endpoints.js';
import { RequestError } from '../../../request/request-error.js';
import type { Requester } from '../../../request/requester.js';
import { found, isOutage, outcomeOf } from '../outcome.js';
import type { KeepingRules } from './rules.js';

/** Servers are silent if a check takes longer. A call needs 2 s to move on from one silent server. */
const SILENT_AFTER_MS = 3000;
/** By this time, a lookup that began with the first check has used up its retries. */
const LASTING_AFTER_MS = 4000;
/** If the check of the own servers takes longer, those of the other datacenters begin. */
const SLOW_MS = 500;
/** A check goes on for this long, so that its late answer ends the silence. */
const CHECK_MS_MAX = 10_000;
/** The failure recheck timer of RFC 8767 section 5. It can be short, since it is one call for all names. */
const RECHECK_MS = 1000;
/** Silent servers are checked for this long after the last suspicion. */
const CHECKED_MS = 300_000;
/** A query can name any datacenter. */
const CHECKED_COUNT_MAX = 256;

export interface SilentServersOptions {
  readonly rules: KeepingRules;
  readonly requester: Requester;
  readonly clock: Clock;
  readonly datacenter: string;
  /** The datacenters to suspect together with the own servers, since they are reached through those. */
  readonly others: () => readonly string[];
  /** Called when the own servers are not silent any more. */
  readonly onOwnBack: () => void;
}

/**
 * Knows the datacenters whose servers give this agent no answer. A slow lookup is only a suspicion. The
 * evidence is a call of its own, which costs a server no work and needs no leader.
 */
export class SilentServers {
  readonly #options: SilentServersOptions;
  /** The datacenters that are being checked, with the time of the last suspicion. */
  readonly #suspected = new Map<string, number>();
  readonly #running = new Cancellation();
  /** The silent datacenters, with the time since which they count as such. */
  readonly #silent = new Map<string, number>();

  constructor(options: SilentServersOptions) {
    this.#options = options;
  }

  has(datacenter: string): boolean {
    return this.#silent.has(datacenter);
  }

  /** Whether the own servers are silent for longer than a lookup would have waited for them. */
  get isLasting(): boolean {
    const { clock, datacenter: own } = this.#options;
    return clock.nowMs() - (this.#silent.get(own) ?? Infinity) >= LASTING_AFTER_MS;
  }

  /** Starts to check a datacenter, or prolongs its checks. */
  suspect(datacenter: string): void {
    const { clock, datacenter: own } = this.#options;
    const isNew = !this.#suspected.has(datacenter);
    const isFull = this.#suspected.size >= CHECKED_COUNT_MAX && datacenter !== own;
    if (this.#running.aborted || (isNew && isFull)) return;
    this.#suspected.set(datacenter, clock.nowMs());
    if (isNew) void this.#recheck(datacenter);
  }

  stop(): void {
    this.#running.abort();
  }

  async #recheck(datacenter: string): Promise<void> {
    const { clock, rules, datacenter: own } = this.#options;
    // A later check of the own servers does not suspect the others again.
    const suspectedAtMs = (): number =>
      Math.max(...[datacenter, own].map((one) => this.#suspected.get(one) ?? -Infinity));
    const isWanted = (): boolean =>
      !this.#running.aborted && rules.isOn && clock.nowMs() - suspectedAtMs() < CHECKED_MS;
    do {
      const nextAtMs = clock.nowMs() + RECHECK_MS;
      await this.#check(datacenter);
      await sleep(clock, nextAtMs - clock.nowMs(), this.#running);
    } while (this.has(datacenter) && isWanted());
    this.#note(datacenter, false);
    this.#suspected.delete(datacenter);
  }

  async #check(datacenter: string): Promise<void> {
    const { clock } = this.#options;
    const signal = new Cancellation();
    const cancel = (): void => signal.abort();
    this.#running.addEventListener('abort', cancel);
    const answering = this.#answers(datacenter, signal);
    let isAnswered = await within(clock, SLOW_MS, answering);
    if (isAnswered !== true) this.#suspectOthers(datacenter);
    isAnswered ??= await within(clock, SILENT_AFTER_MS - SLOW_MS, answering);
    if (isAnswered === undefined) {
      this.#note(datacenter, true);
      isAnswered = await within(clock, CHECK_MS_MAX - SILENT_AFTER_MS, answering);
    }
    this.#running.removeEventListener('abort', cancel);
    cancel();
    this.#note(datacenter, isAnswered !== true);
  }

  /** A refusal is an answer, too. */
  async #answers(datacenter: string, signal: Cancellation): Promise<boolean> {
    const { requester, rules, datacenter: own } = this.#options;
    const given = datacenter === own ? undefined : rules.tokenFor(datacenter);
    const named = given === undefined ? {} : { namedDatacenter: datacenter };
    const options = { token: given ?? rules.token, datacenter, signal, ...named };
    const ask = (): Promise<unknown> =>
      requester.serve(catalogDatacenters, {}, options).catch((error: unknown) => {
        if (!(error instanceof RequestError && error.code === 'RATE_LIMITED')) throw error;
      });
    return !isOutage(await outcomeOf(() => ask().then(found), datacenter));
  }

  #note(datacenter: string, isSilent: boolean): void {
    const { clock, datacenter: own, onOwnBack } = this.#options;
    if (isSilent) this.#silent.set(datacenter, this.#silent.get(datacenter) ?? clock.nowMs());
    else if (this.#silent.delete(datacenter) && datacenter === own) onOwnBack();
  }

  #suspectOthers(datacenter: string): void {
    const { datacenter: own, others } = this.#options;
    if (datacenter !== own || this.has(own)) return;
    for (const other of new Set(others())) this.suspect(other);
  }
}
