import type { ProtocolCore } from '@konsul/runtime/core';
import type { Damage } from './damage.js';
import { NEW_CHECK_MS, SILENCE_MS } from './limits.js';
import { isSameRollout, type RolloutName } from './model.js';
import type { LocalStatusReport } from './reports.js';

/**
 * The interval at which an unchanged state is evaluated again, to notice timeouts and to retry
 * failed log entries.
 */
const LOOK_INTERVAL_MS = 250;

/**
 * A rollout whose values this datacenter currently serves, and how the datacenter's health has
 * worsened since.
 */
export interface Shown extends RolloutName {
  readonly damage: Damage;
}

/** The state of this datacenter. The driver sends it after each change, and at each deadline. */
export interface WatchdogInput {
  readonly shown: readonly Shown[];
  /** The time since this datacenter was last in sync with the primary. Undefined if unknown. */
  readonly lagMs: number | undefined;
}

/** Tells the driver to record in this datacenter's log that a rollout is reverted here. */
export interface WatchdogEffect extends RolloutName {
  readonly reason: string;
}

interface Watch extends RolloutName {
  readonly sinceMs: number;
  /** When this datacenter was last in sync with the primary, but not earlier than `sinceMs`. */
  levelAtMs: number;
  /** The critical checks that are too new to count as damage yet, oldest first. */
  suspects: Map<string, { readonly text: string; readonly sinceMs: number }>;
  /** The reason for reverting the rollout. Once set, it stays set even if the health recovers. */
  reason: string | undefined;
  /**
   * When to propose the revert to the log next. It is proposed again until the log has accepted it.
   */
  proposeAtMs: number;
}

/**
 * Decides when a datacenter reverts a rollout. It runs on the leader of every datacenter and needs
 * no contact with the others, so it also protects a datacenter that is cut off.
 */
export class WatchdogCore implements ProtocolCore<WatchdogInput, WatchdogEffect> {
  #watches: readonly Watch[] = [];
  #lookedAtMs = 0;

  step({ shown, lagMs }: WatchdogInput, nowMs: number): readonly WatchdogEffect[] {
    const effects: WatchdogEffect[] = [];
    this.#lookedAtMs = nowMs;
    this.#watches = shown.map(({ id, startedAtMs, damage }) => {
      const watch = this.#watchOf({ id, startedAtMs }, nowMs);
      if (lagMs !== undefined) watch.levelAtMs = Math.max(watch.levelAtMs, nowMs - lagMs);
      noteSuspects(watch, damage, nowMs);
      watch.reason ??= damage.certain ?? timeoutOf(watch, nowMs);
      if (watch.reason !== undefined && nowMs >= watch.proposeAtMs) {
        watch.proposeAtMs = nowMs + LOOK_INTERVAL_MS;
        effects.push({ id, startedAtMs, reason: watch.reason });
      }
      return watch;
    });
    return effects;
  }

  nextDeadlineMs(): number | undefined {
    return this.#watches.length === 0 ? undefined : this.#lookedAtMs + LOOK_INTERVAL_MS;
  }

  /** The reports about all rollouts whose values this datacenter serves, as of the last step. */
  reports(): readonly LocalStatusReport[] {
    return this.#watches.map(({ id, startedAtMs, sinceMs, suspects, reason = '' }) => {
      const [oldest] = suspects.values();
      return {
        id,
        startedAtMs,
        reason,
        watchedForMs: Math.floor(this.#lookedAtMs - sinceMs),
        suspect: oldest?.text ?? '',
        suspectForMs: Math.ceil(this.#lookedAtMs - (oldest?.sinceMs ?? this.#lookedAtMs)),
      };
    });
  }

  #watchOf(name: RolloutName, nowMs: number): Watch {
    return (
      this.#watches.find((watch) => isSameRollout(watch, name)) ?? {
        ...name,
        sinceMs: nowMs,
        levelAtMs: nowMs,
        suspects: new Map(),
        reason: undefined,
        proposeAtMs: nowMs,
      }
    );
  }
}

function noteSuspects({ suspects }: Watch, damage: Damage, nowMs: number): void {
  for (const key of suspects.keys()) if (!damage.suspects.has(key)) suspects.delete(key);
  for (const [key, text] of damage.suspects) {
    suspects.set(key, { text, sinceMs: suspects.get(key)?.sinceMs ?? nowMs });
  }
}

function timeoutOf({ suspects, levelAtMs }: Watch, nowMs: number): string | undefined {
  const [oldest] = suspects.values();
  if (oldest !== undefined && nowMs - oldest.sinceMs >= NEW_CHECK_MS) return oldest.text;
  // Revert the rollout if this datacenter has been out of sync with the primary for too long,
  // because it would not learn of an abort.
  if (nowMs - levelAtMs < SILENCE_MS) return undefined;
  return `not in sync with the primary for ${SILENCE_MS / 1000} s`;
}
