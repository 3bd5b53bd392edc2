import { type Clock, paceOf } from '@konsul/runtime/internal';
import { fromByteString } from '../../../../store/byte-string.js';
import { treeOf } from '../../../../store/state.js';
import type { StateHolder } from '../../../../store/state-holder.js';
import { serviceIndexTable } from '../../catalog/table.js';
import type { SummaryPage, SummaryPlace } from '../messages.js';
import { serviceSummaryCodec, summarise } from '../service-summary.js';
import { SummaryLog } from '../summary-log.js';
import { digestAfter } from './digest.js';

/**
 * The minimum time between two updates of the summary, so that a service that changes all the time
 * is not summarised constantly.
 */
const PAUSE_MS = 250;
/**
 * Changes pile up while no datacenter asks. If they exceed the number of services by this many,
 * the summary is dropped, since making a new one is cheaper.
 */
const SURPLUS_COUNT_MAX = 10_000;
const NOTHING = new Uint8Array(0);

/**
 * The summary of this datacenter. It is first made when another one is reached. From then on, only
 * services that have changed are summarised again, in short turns of the event loop.
 */
export class OwnSummary {
  readonly #holder: StateHolder;
  readonly #clock: Clock;
  readonly #stopListening: () => void;
  /**
   * The summary. It is undefined until it is first requested, and is reset to undefined when the
   * whole state is replaced or too many changes have piled up.
   */
  #log: SummaryLog | undefined;
  /**
   * The services that have changed since they were last summarised, each with the log index of its
   * change.
   */
  #changed = new Map<string, number>();
  /** All changes up to this log index are summarised. */
  #index = 0;
  /** Equal for equal summaries, whatever their history. */
  #digest = 0;
  #doneAtMs = Number.NEGATIVE_INFINITY;
  #work: Promise<SummaryLog> | undefined;

  constructor(
    { holder, clock }: { readonly holder: StateHolder; readonly clock: Clock },
    surplusCountMax: number = SURPLUS_COUNT_MAX,
  ) {
    this.#holder = holder;
    this.#clock = clock;
    this.#stopListening = holder.onChanged((touched) => {
      if (this.#log === undefined) return;
      const countMax = treeOf(holder.state, serviceIndexTable).size + surplusCountMax;
      if (touched === undefined || this.#changed.size > countMax) {
        this.#log = undefined;
        this.#changed = new Map();
        return;
      }
      for (const { table, keys } of touched) {
        if (table !== serviceIndexTable.name) continue;
        for (const key of keys) {
          this.#changed.set(fromByteString(key.slice(0, -1)), holder.appliedIndex);
        }
      }
    });
  }

  async pageAfter(
    place: SummaryPlace,
    isShown?: (service: string) => boolean,
  ): Promise<
    Pick<SummaryPage, 'isFirst' | 'isLast' | 'upTo' | 'entries'> & { readonly digest: number }
  > {
    const log = await this.#upToDate();
    return { ...log.pageAfter(place, this.#index, isShown), digest: this.#digest };
  }

  async digest(): Promise<number> {
    await this.#upToDate();
    return this.#digest;
  }

  stop(): void {
    this.#stopListening();
  }

  #upToDate(): Promise<SummaryLog> {
    const isRecent = this.#clock.nowMs() - this.#doneAtMs < PAUSE_MS;
    if (this.#work === undefined && isRecent && this.#log !== undefined) {
      return Promise.resolve(this.#log);
    }
    // A look that finds no change starts no pause, or it would delay the next change.
    if (this.#work === undefined && this.#log !== undefined && this.#changed.size === 0) {
      this.#index = this.#holder.appliedIndex;
      return Promise.resolve(this.#log);
    }
    this.#work ??= this.#summarise().finally(() => {
      this.#work = undefined;
      this.#doneAtMs = this.#clock.nowMs();
    });
    return this.#work;
  }

  async #summarise(): Promise<SummaryLog> {
    const { state, appliedIndex } = this.#holder;
    const isNew = this.#log === undefined;
    const log = this.#log ?? new SummaryLog(appliedIndex);
    this.#log = log;
    let digest = isNew ? 0 : this.#digest;
    const changed = isNew ? new Map<string, number>() : this.#changed;
    // Start a new map for changes that arrive during this update. The next update handles them.
    this.#changed = new Map();
    const pace = paceOf(this.#clock);
    for (const { value } of isNew ? treeOf(state, serviceIndexTable).entries('') : []) {
      changed.set(value.service, value.index);
      await pace.spend();
    }
    const inOrder = [...changed].sort(
      ([leftKey, left], [rightKey, right]) => left - right || (leftKey < rightKey ? -1 : 1),
    );
    for (const [key, index] of inOrder) {
      const work = summarise(state, key);
      let step = work.next();
      while (step.done !== true) {
        await pace.spend();
        step = work.next();
      }
      const body = step.value === undefined ? NOTHING : serviceSummaryCodec.encode(step.value);
      digest = digestAfter(digest, log.bodyOf(key) ?? NOTHING, body);
      log.put({ key, index, body });
      await pace.spend(body.length);
    }
    this.#index = appliedIndex;
    this.#digest = digest;
    return log;
  }
}
