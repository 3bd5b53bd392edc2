import type { SwimContext } from './context.js';
import type { PushPull } from './push-pull.js';

/**
 * Number of probe intervals between two push-pull exchanges while another member holds our name.
 */
const PACE_INTERVAL_COUNT = 4;
/**
 * Maximum number of exchanges in a row to claim our name. If the name is not free by then, it
 * really belongs to another member.
 */
const EXCHANGE_COUNT_MAX = 15;

/**
 * Reclaims our name after we were killed and restarted at another address. Until the other members
 * have declared our old entry dead, they reject our announcement and send us no gossip. We would
 * learn that the name is free only in the next regular push-pull exchange. So we exchange state
 * every few probe intervals, until a member lists our name at our current address.
 *
 * Source: not in SWIM or memberlist. Peers only see more exchanges.
 */
export class NameClaim {
  readonly #context: SwimContext;
  readonly #pushPull: PushPull;
  #isPending = false;
  #count = 0;

  constructor(context: SwimContext, pushPull: PushPull) {
    this.#context = context;
    this.#pushPull = pushPull;
  }

  /** Schedules an exchange if our name is held at another address. Called after each step. */
  arrange(): void {
    const { nameHolder, config, deadlines, nowMs } = this.#context;
    if (nameHolder === undefined) {
      this.#count = 0;
      return;
    }
    const paceMs = PACE_INTERVAL_COUNT * config.probeIntervalMs;
    if (paceMs === 0 || this.#isPending || this.#count >= EXCHANGE_COUNT_MAX) return;
    this.#isPending = true;
    this.#count += 1;
    deadlines.schedule(nowMs + paceMs, { type: 'name-claim' });
  }

  onDeadline(): void {
    this.#isPending = false;
    const { isLeaving, nameHolder } = this.#context;
    if (!isLeaving && nameHolder !== undefined) this.#pushPull.exchangeWithAny();
  }
}
