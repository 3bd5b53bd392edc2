import { isPrimary } from '@konsul/replicator/internal';
import { type Cancel, createOccasionalLog, type OccasionalLog } from '@konsul/runtime/internal';
import { entryOf } from '../../../../store/command-set.js';
import { treeOf } from '../../../../store/state.js';
import { checkTable, serviceTable } from '../../../data/catalog/table.js';
import { roleOf } from '../../../global/federation/table.js';
import { residencyOf } from '../../../residency.js';
import { takeBackCommand } from '../commands.js';
import { damageOf } from '../damage.js';
import { SILENCE_MS } from '../limits.js';
import type { DatacenterReport } from '../reports.js';
import { localStatusTable } from '../table.js';
import { WatchdogCore, type WatchdogEffect } from '../watchdog-core.js';
import { Alarm } from './alarm.js';
import type { RolloutParts } from './rollout-parts.js';

const WATCHED_TABLES: readonly string[] = [localStatusTable, checkTable, serviceTable].map(
  ({ name }) => name,
);

/**
 * Runs a {@link WatchdogCore} while this server leads its datacenter. A doubt does not count as watched
 * time, since no result of a check is written in it.
 */
export class Watchdog {
  readonly #parts: RolloutParts;
  readonly #core: WatchdogCore = new WatchdogCore();
  readonly #alarm: Alarm;
  readonly #log: OccasionalLog;
  readonly #stopWatching: Cancel;

  constructor(parts: RolloutParts) {
    const { context, holder, consensus } = parts;
    this.#parts = parts;
    this.#log = createOccasionalLog(context);
    this.#alarm = new Alarm(consensus.leaderClock, () => this.#look());
    this.#stopWatching = holder.onChanged((touched) => {
      const isIdle = this.#core.nextDeadlineMs() === undefined;
      if (isIdle && treeOf(holder.state, localStatusTable).size === 0) return;
      if (touched?.some(({ table }) => WATCHED_TABLES.includes(table)) ?? true) this.#alarm.soon();
    });
    this.#alarm.soon();
  }

  stop(): void {
    this.#stopWatching();
    this.#alarm.stop();
  }

  /** This datacenter's answer to the primary, from its present state. */
  report(): DatacenterReport {
    const { context, holder } = this.#parts;
    this.#look();
    const all = Array.from(treeOf(holder.state, localStatusTable).entries(), ({ value }) => value);
    const takenBack = all
      .filter(({ reason }) => reason !== '')
      .map(({ id, startedAtMs, reason }) => {
        return { id, startedAtMs, reason, watchedForMs: 0, suspect: '', suspectForMs: 0 };
      });
    const { datacenter } = context.config;
    const statuses = [...this.#core.reports(), ...takenBack];
    if ((this.#lagMs() ?? 0) < SILENCE_MS) {
      return { datacenter, readiness: 'ready', obstacle: '', statuses };
    }
    return { datacenter, readiness: 'behind', obstacle: 'not in sync with the primary', statuses };
  }

  #lagMs(): number | undefined {
    const { context, holder, federation } = this.#parts;
    const role = roleOf(holder.state);
    const isWriter = isPrimary(role, context.config.datacenter) && role.closed === undefined;
    // A primary without its lease may have a successor, whose decisions it does not hear.
    return isWriter && federation.hasLease ? 0 : federation.lagMs;
  }

  #look(): void {
    const { context, holder, consensus } = this.#parts;
    const { state } = holder;
    const residency = residencyOf(state, context.config.datacenter);
    const isConfined = (service: string): boolean => residency?.confines(service) === true;
    const shown = Array.from(treeOf(state, localStatusTable).entries(), ({ value }) => value)
      .filter(({ reason }) => reason === '')
      .map((one) => ({
        id: one.id,
        startedAtMs: one.startedAtMs,
        damage: damageOf(state, one, isConfined),
      }));
    const effects = this.#core.step({ shown, lagMs: this.#lagMs() }, consensus.leaderClock.nowMs());
    this.#alarm.at(this.#core.nextDeadlineMs());
    for (const effect of effects) void this.#takeBack(effect);
  }

  async #takeBack(effect: WatchdogEffect): Promise<void> {
    const { consensus, context } = this.#parts;
    const { id, reason } = effect;
    try {
      const { datacenter } = context.config;
      await consensus.propose(entryOf(takeBackCommand, { ...effect, datacenter }));
      context.logger.warn('a rollout was rolled back in this datacenter', { id, reason });
    } catch (error) {
      this.#log.warn('take-back', 'failed to roll a rollout back; trying again', { id, error });
    }
  }
}
