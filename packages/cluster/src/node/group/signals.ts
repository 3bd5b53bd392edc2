import { FaultLog } from '@konsul/runtime/internal';
import { type GroupView, nameOf } from '../../core/group-view.js';
import { healthOf } from '../../core/health.js';
import { LOSSES } from '../../core/placement/place.js';
import { survivedLoss } from '../../core/placement/survival.js';
import { missingVoters, type ServerState } from '../../core/server-state.js';
import type { Host } from '../host.js';
import type { ServerStatus } from './group-server.js';

/** Elections and deployments cause shorter problems. */
const LASTING_MS = 5_000;
/** A voter that returns looks stalled until its first answer to an append. */
const STALL_LASTING_MS = 1_000;
const OWN_FAULTS: readonly ServerState[] = [
  'disk-hangs',
  'other-history',
  'no-link',
  'not-added',
  'unrepaired',
  'differs',
];

/** Writes the state of a server to the log and the metrics. */
export class Signals {
  readonly #host: Host;
  readonly #faults: FaultLog;
  #state: ServerState = 'no-group';
  #problemSinceMs: number;
  /** The last reason that was logged for having no group. */
  #waitReason: string | undefined;
  #stalledSinceMs: number | undefined;

  constructor(host: Host) {
    this.#host = host;
    this.#faults = new FaultLog(host);
    this.#problemSinceMs = host.clock.nowMs();
  }

  show({ state, problem, view }: ServerStatus): void {
    const { clock, metrics } = this.#host;
    const nowMs = clock.nowMs();
    const hasEntered = this.#state === 'no-group' && state !== 'no-group';
    if (this.#state === 'serving' || hasEntered) this.#problemSinceMs = nowMs;
    // The steps of a founding that has been waited for are short, and need no lines of their own.
    if (state === 'no-group' && this.#waitReason !== undefined && this.#waitReason !== problem)
      [this.#problemSinceMs, this.#waitReason] = [nowMs, undefined];
    this.#state = state;
    metrics.gauge('cluster.group.works', Number(problem === undefined));
    const survives = view && survivedLoss(view);
    metrics.gauge('cluster.group.survives', LOSSES.indexOf(survives ?? 'nothing'));
    if (problem === undefined) this.#faults.clear('group', 'the group takes commands');
    else if (state !== 'stopped' && nowMs - this.#problemSinceMs >= LASTING_MS) {
      const isOwn = OWN_FAULTS.includes(state);
      const message = isOwn ? 'this member cannot serve' : 'the group takes no commands';
      if (state === 'no-group') this.#waitReason = problem;
      // The other texts hold advice, which must reach the log when it changes.
      this.#faults.raise('group', state === 'no-leader' ? state : problem, message, { problem });
    }
    if (view === undefined) return;
    metrics.gauge('cluster.group.missingVoters', missingVoters(view).length);
    this.#showStalled(view, nowMs);
  }

  #showStalled(view: GroupView, nowMs: number): void {
    const stalled = healthOf(view)?.stalled;
    if (stalled?.length === 0) this.#faults.clear('voters', 'no voter is stalled');
    if (stalled === undefined || stalled.length === 0 || view.log.leaderId !== view.own.id) {
      this.#stalledSinceMs = undefined;
      return;
    }
    this.#stalledSinceMs ??= nowMs;
    if (nowMs - this.#stalledSinceMs < STALL_LASTING_MS) return;
    const voters = stalled.map((id) => nameOf(view, id)).join(', ');
    const message =
      'a voter stores no commands, and no spare has taken its vote. Unless it is loading a snapshot, check its disk and its status';
    this.#faults.raise('voters', voters, message, { voters });
  }
}
