import type { ProtocolCore } from '@konsul/runtime/core';
import { SILENCE_MS } from './limits.js';
import { isSameRollout, type Rollout, type RolloutName, type Unwatched } from './model.js';
import type { DatacenterReport, LocalStatusReport } from './reports.js';
import { waveOf } from './waves.js';

/**
 * Time between two requests for a datacenter's report, and between two attempts to write a
 * decision.
 */
const ASK_INTERVAL_MS = 500;

/**
 * If a datacenter has not reported as ready for this long, its wave opens without monitoring it.
 * The time is longer than an election, so that a single lost request does not leave a datacenter
 * unmonitored.
 */
const UNWATCHABLE_MS = 3000;

/** An active rollout, as the primary's state shows it. */
export interface ActiveRollout {
  readonly rollout: Rollout;
  /** An error text if somebody else has written one of the rollout's items. Undefined otherwise. */
  readonly rival: string | undefined;
}

export type WaveInput =
  /** The primary's state. The driver sends it after every other input, and at each deadline. */
  | {
      readonly type: 'look';
      readonly members: readonly string[];
      readonly active: readonly ActiveRollout[];
    }
  /** The result of an `ask` effect. */
  | { readonly type: 'report'; readonly report: DatacenterReport }
  /** The write of a decision has succeeded or failed. */
  | { readonly type: 'written'; readonly id: string };

/** The next step of a rollout. */
export type Decision =
  | {
      readonly type: 'open-wave';
      readonly watched: readonly string[];
      readonly unwatched: readonly Unwatched[];
    }
  | { readonly type: 'halt'; readonly reason: string }
  | { readonly type: 'finish' };

export type WaveEffect =
  | { readonly type: 'ask'; readonly datacenter: string }
  | { readonly type: 'write'; readonly rollout: Rollout; readonly decision: Decision };

/** The primary's knowledge about one datacenter. */
interface Contact {
  /**
   * When the datacenter was last asked for a report. `isWaiting` says whether the answer is still
   * missing.
   */
  askedAtMs: number;
  isWaiting: boolean;
  /** The latest report, with the time at which it was requested. */
  last: { readonly report: DatacenterReport; readonly askedAtMs: number } | undefined;
  /** When the datacenter last reported as ready. Until it has, this is when it was first asked. */
  readyAtMs: number;
}

/** The timers of a rollout. All but `heardAtMs` restart whenever the rollout's record changes. */
interface Hold extends RolloutName {
  readonly modifyIndex: number;
  /**
   * When the hold period began: the moment at which all watched datacenters had reported that they
   * serve the new values. Undefined until then.
   */
  beganAtMs: number | undefined;
  isWriting: boolean;
  writeAtMs: number;
  /**
   * When each watched datacenter last reported that it serves the new values. Until it has, this is
   * when this leader began to wait for it.
   */
  readonly heardAtMs: Map<string, number>;
}

/**
 * Decides when the next wave opens, and when a rollout is halted or finished. It runs on the leader
 * of the primary. Its timers are only in memory, so a new leader or primary restarts each hold
 * period.
 */
export class WaveCore implements ProtocolCore<WaveInput, WaveEffect> {
  readonly #contacts: Map<string, Contact> = new Map();
  #holds: ReadonlyMap<string, Hold> = new Map();
  #deadlineMs: number | undefined;

  step(input: WaveInput, nowMs: number): readonly WaveEffect[] {
    if (input.type === 'look') return this.#look(input.members, input.active, nowMs);
    if (input.type === 'report') this.#noteReport(input.report, nowMs);
    else {
      const hold = this.#holds.get(input.id);
      if (hold !== undefined) hold.isWriting = false;
    }
    return [];
  }

  nextDeadlineMs(): number | undefined {
    return this.#deadlineMs;
  }

  #noteReport(report: DatacenterReport, nowMs: number): void {
    const contact = this.#contacts.get(report.datacenter);
    if (contact === undefined) return;
    contact.isWaiting = false;
    contact.last = { report, askedAtMs: contact.askedAtMs };
    if (report.readiness === 'ready') contact.readyAtMs = nowMs;
  }

  #look(
    members: readonly string[],
    active: readonly ActiveRollout[],
    nowMs: number,
  ): readonly WaveEffect[] {
    const asked = active.length === 0 ? [] : members;
    for (const [name, { isWaiting }] of this.#contacts) {
      if (!isWaiting && !asked.includes(name)) this.#contacts.delete(name);
    }
    const effects: WaveEffect[] = [];
    const holds = new Map<string, Hold>();
    for (const { rollout, rival } of active) {
      const hold = this.#holdOf(rollout, nowMs);
      holds.set(rollout.id, hold);
      const decision: Decision | undefined =
        rival === undefined ? this.#decide({ rollout, hold, members }, nowMs) : halt(rival);
      if (decision === undefined || hold.isWriting || nowMs < hold.writeAtMs) continue;
      hold.isWriting = true;
      hold.writeAtMs = nowMs + ASK_INTERVAL_MS;
      effects.push({ type: 'write', rollout, decision });
    }
    this.#holds = holds;
    this.#deadlineMs = asked.length === 0 ? undefined : nowMs + ASK_INTERVAL_MS;
    for (const datacenter of asked) {
      if (this.#isDue(datacenter, nowMs)) effects.push({ type: 'ask', datacenter });
    }
    return effects;
  }

  /**
   * Whether to ask a datacenter for its report now. If it is too early, sets the core's deadline so
   * that the next request is not missed.
   */
  #isDue(datacenter: string, nowMs: number): boolean {
    const known = this.#contacts.get(datacenter);
    if (known?.isWaiting === true) return false;
    const dueAtMs = known === undefined ? nowMs : known.askedAtMs + ASK_INTERVAL_MS;
    if (dueAtMs > nowMs) {
      this.#deadlineMs = Math.min(this.#deadlineMs ?? dueAtMs, dueAtMs);
      return false;
    }
    const contact = { last: undefined, readyAtMs: nowMs, ...known };
    this.#contacts.set(datacenter, { ...contact, askedAtMs: nowMs, isWaiting: true });
    return true;
  }

  #holdOf(rollout: Rollout, nowMs: number): Hold {
    const { id, startedAtMs, modifyIndex } = rollout;
    const known = this.#holds.get(id);
    if (known?.modifyIndex === modifyIndex) return known;
    const heardAtMs = known && isSameRollout(known, rollout) ? known.heardAtMs : new Map();
    const timers = { beganAtMs: undefined, writeAtMs: nowMs, heardAtMs };
    return { id, startedAtMs, modifyIndex, ...timers, isWriting: false };
  }

  #decide(view: RolloutView, nowMs: number): Decision | undefined {
    const { rollout, members } = view;
    // Halt if any member has reverted the rollout. This includes unwatched datacenters, which may
    // have come back and seen the damage.
    for (const name of members) {
      const reason = this.#localStatusOf(name, rollout)?.reason ?? '';
      if (reason !== '') return halt(`${name}: ${reason}`);
    }
    const listed = rollout.waves.flatMap((wave) => wave.watched);
    const watched = listed.filter((name) => members.includes(name));
    if (watched.length === 0 && rollout.openWaveCount > 0) {
      return halt(`all watched datacenters were removed from the federation: ${listed.join(', ')}`);
    }
    const silence = this.#silenceOf(view, watched, nowMs);
    if (silence !== undefined) return halt(silence);
    if (rollout.state !== 'open' || !this.#isHoldOver(view, watched, nowMs)) return undefined;
    if (rollout.openWaveCount >= rollout.waves.length) return { type: 'finish' };
    return this.#nextWave(view, nowMs);
  }

  #localStatusOf(datacenter: string, rollout: Rollout): LocalStatusReport | undefined {
    const statuses = this.#contacts.get(datacenter)?.last?.report.statuses;
    return statuses?.find((localStatus) => isSameRollout(localStatus, rollout));
  }

  /**
   * Returns a reason to halt if a watched datacenter has gone too long without confirming that it
   * serves the new values.
   */
  #silenceOf(
    { rollout, hold }: RolloutView,
    watched: readonly string[],
    nowMs: number,
  ): string | undefined {
    for (const name of watched) {
      const last = this.#contacts.get(name)?.last;
      const isShowing = last !== undefined && this.#localStatusOf(name, rollout) !== undefined;
      const heardAtMs = isShowing ? last.askedAtMs : (hold.heardAtMs.get(name) ?? nowMs);
      hold.heardAtMs.set(name, heardAtMs);
      if (nowMs - heardAtMs < SILENCE_MS) continue;
      const obstacle = last?.report.obstacle || 'the rollout has not arrived there';
      return `${name}: no report for ${SILENCE_MS / 1000} s: ${obstacle}`;
    }
    return undefined;
  }

  /** Whether every watched datacenter has reported that it was healthy for the whole hold time. */
  #isHoldOver({ rollout, hold }: RolloutView, watched: readonly string[], nowMs: number): boolean {
    // Skip the hold time if the newest wave has no watched datacenters, since there is nothing new
    // to observe.
    const newest = rollout.waves[rollout.openWaveCount - 1]?.watched ?? [];
    const holdMs = newest.length === 0 ? 0 : rollout.holdMs;
    const statuses = watched.map((name) => this.#localStatusOf(name, rollout));
    if (statuses.includes(undefined)) return false;
    hold.beganAtMs ??= nowMs;
    const endMs = hold.beganAtMs + holdMs;
    return watched.every((name, at) => {
      const { watchedForMs = 0, suspectForMs = 0, suspect = '' } = statuses[at] ?? {};
      // A report proves that the datacenter was healthy for a period. The period starts when its
      // current leader began to monitor the rollout, and ends when the report was requested. If a
      // new check is critical (`suspect`), the period ends earlier, when that check became
      // critical.
      const healthyUntilMs = (this.#contacts.get(name)?.last?.askedAtMs ?? 0) - suspectForMs;
      const isProven = suspect === '' ? healthyUntilMs >= endMs : healthyUntilMs > endMs;
      return isProven && watchedForMs - suspectForMs >= holdMs;
    });
  }

  /**
   * Decides which datacenters of the next wave are watched, or halts the rollout if the first wave
   * has none that can be. Returns undefined while it is unknown which of them can report their
   * health.
   */
  #nextWave({ rollout, members }: RolloutView, nowMs: number): Decision | undefined {
    const next = rollout.openWaveCount + 1;
    const watched: string[] = [];
    const unwatched: Unwatched[] = [];
    for (const datacenter of members.filter((name) => waveOf(rollout.waves, name) === next)) {
      const contact = this.#contacts.get(datacenter);
      if (contact?.last === undefined) return undefined;
      const { readiness, obstacle } = contact.last.report;
      if (readiness === 'ready') watched.push(datacenter);
      else if (nowMs - contact.readyAtMs >= UNWATCHABLE_MS) {
        unwatched.push({ datacenter, reason: obstacle });
      } else return undefined;
    }
    if (next > 1 || watched.length > 0) return { type: 'open-wave', watched, unwatched };
    const reasons = unwatched.map(({ datacenter, reason }) => `${datacenter}: ${reason}`);
    return halt(
      `no datacenter of the first wave can be watched: ${reasons.join('; ') || 'it names no member'}`,
    );
  }
}

interface RolloutView {
  readonly rollout: Rollout;
  readonly hold: Hold;
  readonly members: readonly string[];
}

function halt(reason: string): Decision {
  return { type: 'halt', reason };
}
