import { isPrimary, type WriteOperation } from '@konsul/replicator/internal';
import { type Cancel, createOccasionalLog, type OccasionalLog } from '@konsul/runtime/internal';
import { stateReader } from '../../../global/federation/global-items.js';
import type { Author } from '../../../global/federation/server/write-gate.js';
import { federationRoleTable, roleOf } from '../../../global/federation/table.js';
import { activeRollouts } from '../claims.js';
import { decisionOperations, pruneOperations, rivalOf } from '../records.js';
import { rolloutTable } from '../table.js';
import { WaveCore, type WaveEffect, type WaveInput } from '../wave-core.js';
import { Alarm } from './alarm.js';
import type { RolloutParts } from './rollout-parts.js';
import type { Surveyor } from './surveyor.js';

type Write = Extract<WaveEffect, { type: 'write' }>;

/** Runs a {@link WaveCore} while this server leads the primary, and deletes old rollouts. */
export class WaveDriver {
  readonly #parts: RolloutParts;
  readonly #surveyor: Surveyor;
  readonly #alarm: Alarm;
  readonly #log: OccasionalLog;
  readonly #stopWatching: Cancel;
  #core: WaveCore = new WaveCore();
  /**
   * The primary's run (its series of write versions) for which `#core` was created. Undefined if
   * this datacenter is not the primary, or is closed for writes.
   */
  #run: string | undefined;
  #isPruning = false;

  constructor(parts: RolloutParts, surveyor: Surveyor) {
    const { context, holder, consensus } = parts;
    this.#parts = parts;
    this.#surveyor = surveyor;
    this.#log = createOccasionalLog(context);
    this.#alarm = new Alarm(consensus.leaderClock, () => this.#look());
    this.#stopWatching = holder.onChanged((touched) => {
      // Every global write touches the role table, so react to that table only if the primary's run
      // has changed.
      const isConcerned = ({ table }: { readonly table: string }): boolean =>
        table === rolloutTable.name ||
        (table === federationRoleTable.name && this.#openRun() !== this.#run);
      if (touched?.some(isConcerned) ?? true) this.#alarm.soon();
    });
    this.#alarm.soon();
  }

  stop(): void {
    this.#stopWatching();
    this.#alarm.stop();
    this.#parts.context.metrics.gauge('rollouts.active', Number.NaN);
  }

  #openRun(): string | undefined {
    const role = roleOf(this.#parts.holder.state);
    const isOpen = isPrimary(role, this.#parts.context.config.datacenter) && !role.closed;
    return isOpen ? role.line.at(-1)?.run : undefined;
  }

  #look(): void {
    const { context, holder, consensus } = this.#parts;
    const { state } = holder;
    const rollouts = activeRollouts(stateReader(state));
    const { record } = roleOf(state);
    if (record !== undefined) context.metrics.gauge('rollouts.active', rollouts.length);
    const run = this.#openRun();
    if (run !== this.#run) this.#core = new WaveCore();
    this.#run = run;
    if (run === undefined) return;
    const core = this.#core;
    const active = rollouts.map((rollout) => ({ rollout, rival: rivalOf(state, rollout) }));
    const input = { type: 'look', members: record?.members ?? [], active } as const;
    for (const effect of core.step(input, consensus.leaderClock.nowMs())) {
      void this.#execute(effect).then((result) => {
        core.step(result, consensus.leaderClock.nowMs());
        this.#alarm.soon();
      });
    }
    this.#alarm.at(core.nextDeadlineMs());
    void this.#prune();
  }

  async #execute(effect: WaveEffect): Promise<WaveInput> {
    if (effect.type === 'ask') {
      return { type: 'report', report: await this.#surveyor.ask(effect.datacenter) };
    }
    const { holder, context } = this.#parts;
    const wallMs = Math.round(context.clock.wallMs());
    const author = { accessorId: effect.rollout.startedBy, rolloutId: effect.rollout.id };
    if (await this.#write(decisionOperations(holder.state, { ...effect, wallMs }), author)) {
      this.#announce(effect);
    }
    return { type: 'written', id: effect.rollout.id };
  }

  async #prune(): Promise<void> {
    const operations = this.#isPruning ? [] : pruneOperations(this.#parts.holder.state);
    if (operations.length === 0) return;
    this.#isPruning = true;
    await this.#write(operations);
    this.#isPruning = false;
  }

  /**
   * Writes a decision and returns whether that succeeded. Never rejects: after a failure, the core
   * decides again.
   */
  async #write(operations: readonly WriteOperation[], author: Author = {}): Promise<boolean> {
    try {
      const { refusal, objection } = await this.#parts.federation.writeAsPrimary(
        operations,
        author,
      );
      if (objection !== undefined) throw new Error(objection);
      return refusal === undefined;
    } catch (error) {
      this.#log.warn('write', 'failed to record the next step of a rollout', { error });
      return false;
    }
  }

  #announce({ rollout: { id, openWaveCount }, decision }: Write): void {
    const { logger, metrics } = this.#parts.context;
    if (decision.type === 'open-wave') {
      logger.info('a wave of a rollout has opened', {
        id,
        wave: openWaveCount + 1,
        watched: decision.watched.join(','),
        unwatched: decision.unwatched.map(({ datacenter }) => datacenter).join(','),
      });
    } else if (decision.type === 'halt') {
      logger.warn('a rollout was halted', { id, reason: decision.reason });
      metrics.increment('rollouts.halted');
    } else {
      logger.info('a rollout is done', { id });
      metrics.increment('rollouts.done');
    }
  }
}
