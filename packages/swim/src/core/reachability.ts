import type { SwimContext } from './context.js';
import type { MemberRecord } from './membership-table.js';

/** Lost datagrams count as a fault after this many probes in a row, since networks lose some. */
const STREAM_ONLY_COUNT_MIN = 3;
/**
 * A member gets one probe per round on average, in a cluster of any size. So the chance of this many
 * rounds without one is about 2 in a billion.
 */
const UNPROBED_ROUND_COUNT_MIN = 20;

/** Concludes from the outcomes of probes that UDP is blocked, or that nobody reaches our address. */
export class Reachability {
  readonly #context: SwimContext;
  /** The first few members that have answered over streams only since the last ack in a datagram. */
  readonly #streamOnly = new Set<MemberRecord>();
  #isProbed = false;
  #unprobedRoundCount = 0;

  constructor(context: SwimContext) {
    this.#context = context;
  }

  /** A member has answered our probe in a datagram, directly or through another member. */
  onDatagramAnswer(record: MemberRecord): void {
    const { faults, local } = this.#context;
    record.streamOnlyCount = 0;
    faults.end('datagrams-lost', record.endpoint);
    if (this.#streamOnly.size > 0) this.#streamOnly.clear();
    if (local !== undefined) faults.end('all-datagrams-lost', local.endpoint);
    this.#countRound();
  }

  /** A member has answered our probe over a stream only. */
  onStreamAnswer(record: MemberRecord): void {
    const { faults, local } = this.#context;
    record.streamOnlyCount += 1;
    if (this.#streamOnly.size < STREAM_ONLY_COUNT_MIN) this.#streamOnly.add(record);
    if (this.#streamOnly.size === STREAM_ONLY_COUNT_MIN && local !== undefined) {
      faults.raise('all-datagrams-lost', local.endpoint);
    } else if (record.streamOnlyCount >= STREAM_ONLY_COUNT_MIN) {
      faults.raise('datagrams-lost', record.endpoint);
    }
    this.#countRound();
  }

  /** A ping with our name has arrived. */
  onPing(): void {
    const { faults, local } = this.#context;
    if (this.#isProbed || local === undefined) return;
    this.#isProbed = true;
    faults.end('never-probed', local.endpoint);
  }

  #countRound(): void {
    const { faults, local, nameHolder } = this.#context;
    // While another member holds our name, the probes go to that one.
    if (this.#isProbed || local === undefined || nameHolder !== undefined) return;
    this.#unprobedRoundCount += 1;
    if (this.#unprobedRoundCount < UNPROBED_ROUND_COUNT_MIN) return;
    faults.raise('never-probed', local.endpoint);
  }
}
