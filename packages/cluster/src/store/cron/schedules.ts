import { Cancellation, option } from '@konsul/runtime/internal';
import { closedError, refuseOption } from '../../errors.js';
import { randomId } from '../../node/host.js';
import { abortOn, sleep } from '../../node/waiting.js';
import { checkArgument, checked } from '../../options.js';
import type { MemberAccess } from '../access/member-access.js';
import { checkedSpace, SCHEDULE_RULES } from '../api/limits.js';
import type { ScheduleOptions } from '../api/store.js';
import { hasRun, historyOf, type Tick } from '../core/ticks.js';
import type { RunningWork } from '../locks/running-work.js';
import { overlongStep } from './spellings.js';
import { lastTick, type Timetable, timetableOf } from './timetable.js';

/** A larger jump of the leader's clock wakes all schedules. */
const JUMP_MS = 500;
/** A schedule looks at the clock this long before its tick, which makes up for smaller jumps. */
const LOOK_MS = 2 * JUMP_MS;
const RETRY_MS = 100;
/** A tick that is this late is no missed one, so a short interval loses no tick to an election. */
const LATE_MS = 2_000;

type Task = (at: Date, signal: AbortSignal) => unknown;

interface Schedule {
  readonly name: string;
  readonly space: string;
  readonly timetable: Timetable;
  readonly task: Task;
  readonly stopping: Cancellation;
  /** The claim that has had no answer, and may have succeeded. */
  unanswered?: Tick | undefined;
}

/** Runs ticks by the leader's wall clock, which the store holds, so a member's own clock has no effect. */
export class Schedules {
  readonly #access: MemberAccess;
  readonly #work: RunningWork;
  readonly #names = new Set<string>();
  /** Fires at the next jump of the leader's clock. Undefined while nobody has asked. */
  #jump: Cancellation | undefined;

  constructor(access: MemberAccess, work: RunningWork) {
    this.#access = access;
    this.#work = work;
  }

  add(name: string, when: unknown, task: Task, options: ScheduleOptions | undefined): () => void {
    const space = checkedSpace(name);
    checkArgument('task', task, option.callback);
    const { timeZone } = checked(options, SCHEDULE_RULES);
    const timetable = timetableOf(when, timeZone, this.#access.host.clock.wallMs(), name);
    if (this.#work.ended.aborted) throw closedError();
    if (this.#names.has(name))
      refuseOption(
        `this process has a schedule ${JSON.stringify(name)} already. Stop it first, by the function that schedule has returned; the guide "Reloads and restarts" shows that`,
      );
    const step = overlongStep(String(when));
    if (step !== undefined)
      this.#access.log.warn(
        `step ${step}`,
        'a step of a cron expression is longer than its field, so the schedule runs more often: */48 hours means daily. Give an interval in milliseconds instead',
        { schedule: name, step },
      );
    const stopping = new Cancellation();
    this.#names.add(name);
    stopping.addEventListener('abort', () => this.#names.delete(name));
    const stopListening = abortOn(stopping, [this.#work.closing]);
    void this.#followHistories({ name, space, timetable, task, stopping }).finally(stopListening);
    return () => stopping.abort();
  }

  /** Each history has its own clock and its own ticks, so the schedule begins again in it. */
  async #followHistories(schedule: Schedule): Promise<void> {
    while (!schedule.stopping.aborted) {
      const stopping = new Cancellation();
      const stopListening = abortOn(stopping, [schedule.stopping, this.#access.history.ended]);
      await this.#follow({ ...schedule, stopping }).finally(stopListening);
    }
  }

  async #follow(schedule: Schedule): Promise<void> {
    const { timetable, stopping } = schedule;
    const { clock, rng } = this.#access.host;
    // Every tick up to here is done with.
    let doneMs = await this.#begin(schedule);
    if (stopping.aborted) return;
    let nextMs = timetable.after(doneMs);
    while (!stopping.aborted) {
      const nowMs = this.#wallMs();
      if (nowMs < doneMs - LATE_MS) [doneMs, nextMs] = [nowMs, timetable.after(nowMs)];
      if (nowMs < nextMs) {
        await this.#approach(nextMs - nowMs, stopping);
        continue;
      }
      const atMs = nowMs - nextMs <= LATE_MS ? nextMs : lastTick(timetable, nextMs, nowMs);
      const previousMs = atMs === nextMs ? doneMs : null;
      const tick = { rule: timetable.rule, atMs, previousMs, claim: randomId(rng) };
      if (await this.#work.track(() => this.#claim(schedule, tick)))
        [doneMs, nextMs] = [atMs, timetable.after(atMs)];
      else await sleep(clock, RETRY_MS, stopping);
    }
  }

  /** Sleeps towards a tick, until the clock must be read again. */
  async #approach(leftMs: number, stopping: Cancellation): Promise<void> {
    const wake = new Cancellation();
    this.#jump ??= this.#nextJump();
    const stopListening = abortOn(wake, [stopping, this.#jump]);
    await sleep(this.#access.host.clock, leftMs > LOOK_MS ? leftMs - LOOK_MS : leftMs, wake);
    stopListening();
  }

  /** All schedules share one check, since it runs at each change of the store. */
  #nextJump(): Cancellation {
    const { wakeups, host } = this.#access;
    const jump = new Cancellation();
    const offsetMs = (): number => this.#wallMs() - host.clock.nowMs();
    const firstMs = offsetMs();
    const hasJumped = (): boolean => Math.abs(offsetMs() - firstMs) > JUMP_MS;
    void wakeups.until(hasJumped, this.#work.closing).then(() => {
      this.#jump = undefined;
      jump.abort();
    });
    return jump;
  }

  /** Waits for the present time. A schedule goes on from its last tick, and a new or changed one from its call. */
  async #begin({ space, timetable, stopping }: Schedule): Promise<number> {
    const { local, sender, host } = this.#access;
    const calledAtMs = host.clock.nowMs();
    while (!stopping.aborted) {
      const result = await sender.send({ type: 'sweep' }).catch(() => undefined);
      const hasWallClock = result && this.#access.accepted(result.outcome).hasWallClock;
      if (hasWallClock && local.state.revision >= result.revision) break;
      await sleep(host.clock, hasWallClock === false ? RETRY_MS : LOOK_MS, stopping);
    }
    const last = historyOf(local.state.rows, space)?.last;
    if (last?.rule === timetable.rule) return last.atMs;
    return Math.floor(this.#wallMs() - (host.clock.nowMs() - calledAtMs));
  }

  /** @returns false if the store has not decided who runs the tick. */
  async #claim(schedule: Schedule, given: Tick): Promise<boolean> {
    const { local, sender } = this.#access;
    const tick = schedule.unanswered?.atMs === given.atMs ? schedule.unanswered : given;
    if (tick === given && hasRun(historyOf(local.state.rows, schedule.space), tick.atMs))
      return true;
    schedule.unanswered = tick;
    const claim = { type: 'tick', schedule: schedule.space, tick } as const;
    const outcome = (await sender.send(claim).catch(() => undefined))?.outcome;
    if (outcome === undefined || outcome.refusal !== undefined) return false;
    schedule.unanswered = undefined;
    if (outcome.isDone) void this.#work.track(() => this.#runTask(schedule, tick.atMs));
    return true;
  }

  async #runTask({ name, task }: Schedule, atMs: number): Promise<void> {
    const ended = new Cancellation();
    const stopListening = abortOn(ended, [this.#work.ended]);
    try {
      await task(new Date(atMs), ended.abortSignal);
    } catch (error) {
      this.#access.log.warn(`tick ${name}`, 'the task of a schedule threw', { name, error });
    }
    stopListening();
  }

  #wallMs(): number {
    const { local } = this.#access;
    return local.nowMs() + local.state.wallOffsetMs;
  }
}
