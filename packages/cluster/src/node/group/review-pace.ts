import { Cancellation, type CancelSignal } from '@konsul/runtime/internal';
import type { GroupView } from '../../core/group-view.js';
import { PRESENT_MS } from '../../core/health.js';
import { isInOrder } from '../../core/quiet.js';
import { OWN_PREFIX } from '../../options.js';
import type { Host } from '../host.js';
import type { GroupLinks } from '../links.js';
import { sleep, within } from '../waiting.js';
import type { LocalServer } from './local-server.js';
import type { Observer } from './observer.js';
import type { Reports } from './reports.js';

const TICK_MS = 250;
/** The ticks between two reviews of a quiet group. */
const QUIET_TICKS = 8;
/** The leader answers when each voter has answered a new heartbeat, or counts as missing. */
const WAKE_METHOD = `${OWN_PREFIX}wake`;
const WAKE_MS = 1.5 * PRESENT_MS;
const LOOK_MS = 10;
const NOTHING = new Uint8Array(0);

export interface ReviewPaceParts {
  readonly local: LocalServer;
  readonly observer: Observer;
  readonly reports: Reports;
  readonly links: GroupLinks;
  readonly host: Host;
}

/** Times the reviews of a server, and keeps its group awake while it has a problem or news. */
export class ReviewPace {
  readonly #parts: ReviewPaceParts;
  #quietPause: Cancellation | undefined;
  #lastReport = '';

  constructor(parts: ReviewPaceParts) {
    this.#parts = parts;
  }

  /** @param review - gives the view of a server that has no problem. */
  async run(review: () => GroupView | undefined, stopping: CancelSignal): Promise<void> {
    const { local, observer, links, host } = this.#parts;
    links.handle(WAKE_METHOD, () => this.#awaitVoters().then(() => NOTHING));
    stopping.addEventListener('abort', () => this.hurry());
    while (!stopping.aborted) {
      const pause = local.raft?.status().isQuiet === true ? new Cancellation() : undefined;
      this.#quietPause = pause;
      await sleep(host.clock, pause ? QUIET_TICKS * TICK_MS : TICK_MS, pause ?? stopping);
      if (stopping.aborted) return;
      observer.tick(pause?.aborted === false ? QUIET_TICKS : 1);
      if (!this.#mayBeQuiet(review())) local.raft?.wake();
    }
  }

  /** Ends the long pause of a quiet group. */
  hurry(): void {
    this.#quietPause?.abort();
  }

  /** Wakes a quiet group, and waits until this server's view is as recent as in a busy one. */
  async wake(): Promise<void> {
    const { local, observer, reports, links, host } = this.#parts;
    const { awakeMs = Infinity, leader: known } = local.raft?.status() ?? {};
    local.raft?.wake();
    if (awakeMs > WAKE_MS) return;
    const leader = observer.view()?.servers.get(known?.id ?? '');
    if (leader === undefined) return;
    if (known?.id === local.own.id) return this.#awaitVoters();
    const asking = links.call(leader, WAKE_METHOD, NOTHING, { timeoutMs: WAKE_MS });
    await within(
      host.clock,
      WAKE_MS,
      asking.then(() => reports.ask(leader)),
    ).catch(() => undefined);
  }

  #mayBeQuiet(view: GroupView | undefined): boolean {
    if (view === undefined || !isInOrder(view) || this.#parts.observer.isAwaitingDisk) return false;
    const before = this.#lastReport;
    this.#lastReport = JSON.stringify(this.#parts.observer.report(view));
    return this.#lastReport === before;
  }

  async #awaitVoters(): Promise<void> {
    const { local, host } = this.#parts;
    local.raft?.wake();
    for (;;) {
      await sleep(host.clock, LOOK_MS);
      const status = local.raft?.status();
      const { awakeMs = Infinity, peers = [] } = status ?? {};
      const isOwing = ({ id }: { readonly id: string }): boolean =>
        peers.some((peer) => peer.id === id && peer.lastContactMs > awakeMs);
      if (awakeMs >= PRESENT_MS || status?.configuration.voters.some(isOwing) !== true) return;
    }
  }
}
