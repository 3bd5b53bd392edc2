import { drawId, itemKinds } from '@konsul/replicator/internal';
import { RequestError } from '../../../../request/request-error.js';
import { type State, treeOf } from '../../../../store/state.js';
import { StateTransaction } from '../../../../store/state-transaction.js';
import { tokensOf } from '../../../access/acl/lookup.js';
import { stateReader } from '../../../global/federation/global-items.js';
import type {
  AdmittedWrite,
  PassingWrite,
  WriteGate,
} from '../../../global/federation/server/write-gate.js';
import { roleOf } from '../../../global/federation/table.js';
import { quotaRefusal } from '../../global-bounds/usage.js';
import { writeBlocker } from '../blockers.js';
import { changesOf } from '../changes.js';
import { rolloutIn } from '../claims.js';
import { quoteKey } from '../item-types.js';
import { HOLD_MS_DEFAULT } from '../limits.js';
import type { Overview, PrefixRequest, StartRequest } from '../messages.js';
import { type RolloutRecord, type Schedule, withoutValues } from '../model.js';
import {
  convertWrite,
  NOT_BEGUN,
  type Origin,
  rolloutIdOf,
  stagedBlocker,
} from '../plain-writes.js';
import { allPrefixes, prefixOver, settingProblem } from '../prefixes.js';
import { rolloutGrowth } from '../quota.js';
import { findRollout, startOperations } from '../records.js';
import type { DatacenterReport } from '../reports.js';
import { operationsOf } from '../requested-writes.js';
import { PREFIX_KEYS, prefixSettingCodec, prefixTable } from '../table.js';
import { membersProblem, scheduleProblem, waveOf, wavesOf } from '../waves.js';
import { type RolloutParts, type Writer, writeFor } from './rollout-parts.js';
import type { Surveyor } from './surveyor.js';

const ID = /^[A-Za-z0-9][A-Za-z0-9_.-]{0,63}$/;
const DESCRIPTION_LENGTH_MAX = 512;

/** Starts rollouts: on request, and for plain writes below rollout prefixes. */
export class Starter implements WriteGate {
  readonly #parts: RolloutParts;
  readonly #surveyor: Surveyor;

  constructor(parts: RolloutParts, surveyor: Surveyor) {
    this.#parts = parts;
    this.#surveyor = surveyor;
  }

  /**
   * Checks a rollout and asks all datacenters whether they are ready. Then records the rollout,
   * unless the request is a dry run.
   */
  async start(request: StartRequest, writer: Writer): Promise<Overview> {
    const { holder, context } = this.#parts;
    const id = request.id || rolloutIdOf(drawId(context.rng));
    const origin = { ...this.#originOf(id, writer.token), description: request.description };
    const rollout = planRollout(holder.state, request, origin);
    const reports = await this.#surveyor.survey();
    const firstWave = reports.filter(({ datacenter }) => waveOf(rollout.waves, datacenter) === 1);
    if (!firstWave.some(({ readiness }) => readiness === 'ready')) {
      refuse(`no datacenter of the first wave can be watched: ${obstaclesOf(firstWave)}`);
    }
    if (request.isDryRun) checkQuota(holder.state, { rollout, reports });
    if (!request.isDryRun && !(await writeFor(this.#parts, startOperations(rollout), writer))) {
      refuse('the items were changed at the same time by somebody else; try again');
    }
    // Leave out the quotas and the other rollouts, which the caller may have no right to see.
    return {
      rollout: request.isDryRun ? rollout : withoutValues(rollout),
      reports: reports.map((one) => ({ ...one, statuses: [], quotaUse: undefined })),
    };
  }

  /** Sets or deletes a rollout prefix. @returns false if the prefix to delete does not exist. */
  async applyPrefix(request: PrefixRequest, writer: Writer): Promise<boolean> {
    const { holder } = this.#parts;
    const members = membersOf(holder.state);
    const key = PREFIX_KEYS + request.prefix;
    if (request.isDeletion) {
      if (treeOf(holder.state, prefixTable).get(key) === undefined) return false;
      return await writeFor(this.#parts, [{ type: 'delete', key }], writer);
    }
    if (request.prefix.endsWith('*')) {
      refuse(
        `a rollout prefix is not a pattern: write ${quoteKey(request.prefix.replace(/\*+$/, ''))} for all keys that begin so`,
      );
    }
    refuse(settingProblem(request) ?? membersProblem(request, members));
    const value = prefixSettingCodec.encode(request);
    const operation = { type: 'set', key, kind: itemKinds.rolloutPrefix, value } as const;
    return await writeFor(this.#parts, [operation], writer);
  }

  beforeSend({ operations }: PassingWrite): void {
    refuse(stagedBlocker(this.#parts.holder.state, operations));
  }

  beforeAccept(write: PassingWrite & { readonly id: string }): AdmittedWrite | undefined {
    // If the write reverts a finished rollout, tag it with the rollout's id, so that the id appears
    // in the history of the items.
    const reverted = write.operations.map(rolloutIn).find((one) => one?.state === 'reverted');
    if (reverted !== undefined) return { operations: write.operations, rolloutId: reverted.id };
    const originOf = (): Origin => this.#originOf(rolloutIdOf(write.id), write.token);
    const conversion = convertWrite(this.#parts.holder.state, write.operations, originOf);
    if (typeof conversion === 'string') throw new RequestError('INVALID', conversion);
    return conversion;
  }

  #originOf(id: string, token: string): Origin {
    const { holder, context } = this.#parts;
    const startedBy =
      token === '' ? '' : (tokensOf(holder.state).bySecret(token)?.accessorId ?? '');
    return { id, description: '', startedBy, startedAtMs: Math.round(context.clock.wallMs()) };
  }
}

/** Refuses a dry run if the real rollout would exceed the primary's quota. */
function checkQuota(state: State, { rollout, reports }: Overview): void {
  const primary = roleOf(state).record?.primary;
  const use = reports.find(({ datacenter }) => datacenter === primary)?.quotaUse;
  const refusal = use && quotaRefusal(use, rolloutGrowth(rollout), use);
  if (refusal !== undefined) throw new RequestError('TOO_LARGE', refusal);
}

/** The record of a new rollout. @throws RequestError INVALID with the reason. */
function planRollout(state: State, request: StartRequest, origin: Origin): RolloutRecord {
  const members = membersOf(state);
  if (!ID.test(origin.id)) {
    refuse('the id of a rollout has up to 64 letters, digits, dots, dashes and underscores');
  }
  if (origin.description.length > DESCRIPTION_LENGTH_MAX) {
    refuse(`the description must have at most ${DESCRIPTION_LENGTH_MAX} characters`);
  }
  if (findRollout(state, origin.id) !== undefined) refuse(`rollout "${origin.id}" exists already`);
  const operations = operationsOf(request.writes, state);
  if (typeof operations === 'string') throw new RequestError('INVALID', operations);
  const changes = changesOf(state, operations);
  if (typeof changes === 'string') throw new RequestError('INVALID', changes);
  if (changes.length === 0) refuse('the rollout would change nothing');
  const schedule = scheduleOf(state, request, changes);
  refuse(scheduleProblem(schedule) ?? membersProblem(schedule, members));
  const { holdMs } = schedule;
  const record = { ...origin, ...NOT_BEGUN, changes, waves: wavesOf(schedule), holdMs, prefix: '' };
  refuse(writeBlocker(new StateTransaction(state, 0), startOperations(record)));
  return record;
}

/**
 * Returns the schedule that a request asks for. If all keys are below the same rollout prefix, that
 * prefix supplies the missing waves and hold time.
 */
function scheduleOf(
  state: State,
  { waves, holdMs, hasHold }: StartRequest,
  changes: RolloutRecord['changes'],
): Schedule {
  const prefixes = allPrefixes(stateReader(state));
  const [first, ...others] = new Set(changes.map(({ key }) => prefixOver(prefixes, key)));
  const setting = others.length === 0 ? first : undefined;
  return {
    waves: waves.length > 0 ? waves : (setting?.waves ?? []),
    holdMs: hasHold ? holdMs : (setting?.holdMs ?? HOLD_MS_DEFAULT),
  };
}

function membersOf(state: State): readonly string[] {
  const members = roleOf(state).record?.members;
  if (members !== undefined) return members;
  throw new RequestError('INVALID', 'rollouts need a federation; see "konsul datacenter federate"');
}

function obstaclesOf(reports: readonly DatacenterReport[]): string {
  return reports.map(({ datacenter, obstacle }) => `${datacenter}: ${obstacle}`).join('; ');
}

function refuse(reason: string | undefined): void {
  if (reason !== undefined) throw new RequestError('INVALID', reason);
}
