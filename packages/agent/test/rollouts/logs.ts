import type { RoleAction, WriteOperation } from '@konsul/replicator/core';
import { seededRng } from '@konsul/runtime';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { kvTable } from '../../src/features/data/kv/table.js';
import { globalItemsOf } from '../../src/features/global/federation/global-items.js';
import {
  type FederationResult,
  reduceFederation,
} from '../../src/features/global/federation/reduce.js';
import { roleOf } from '../../src/features/global/federation/table.js';
import type { GlobalKind } from '../../src/features/global-kind.js';
import { changesOf } from '../../src/features/governance/rollouts/changes.js';
import type { Rollout, RolloutRecord } from '../../src/features/governance/rollouts/model.js';
import { NOT_BEGUN } from '../../src/features/governance/rollouts/plain-writes.js';
import {
  decisionOperations,
  startOperations,
} from '../../src/features/governance/rollouts/records.js';
import type { RolloutParts } from '../../src/features/governance/rollouts/server/rollout-parts.js';
import {
  ROLLOUT_FORMAT,
  rolloutKey,
  rolloutTable,
} from '../../src/features/governance/rollouts/table.js';
import { wavesOf } from '../../src/features/governance/rollouts/waves.js';
import { globalKinds } from '../../src/features/registry.js';
import { applyCommand, stateSchema } from '../../src/features/state-machine.js';
import { emptyState, type State, treeOf } from '../../src/store/state.js';
import { StateTransaction } from '../../src/store/state-transaction.js';
import { keyWrite } from '../support/primary-log.js';

/**
 * The reducers of one datacenter, for states that the HTTP API of this release cannot make or does
 * not show.
 */
export class DatacenterLog {
  readonly name: string;
  state: State = emptyState(stateSchema);
  /** The kinds of global data with their rules, as the servers' release knows them. */
  kinds: readonly GlobalKind[] = globalKinds;
  #index = 0;

  constructor(name: string) {
    this.name = name;
  }

  applyEntry(entry: Uint8Array): void {
    this.#index += 1;
    this.state = applyCommand(this.state, entry, this.#index).state;
  }

  act(action: RoleAction): FederationResult {
    this.#index += 1;
    const transaction = new StateTransaction(this.state, this.#index);
    const command = { action, random: '1'.repeat(16), pool: [] };
    const change = { datacenter: this.name, command, format: ROLLOUT_FORMAT };
    const result = reduceFederation(transaction, this.kinds, change);
    this.state = transaction.commit().state;
    return result;
  }

  write(...operations: readonly WriteOperation[]): FederationResult {
    return this.act({ type: 'write', claim: undefined, id: undefined, operations });
  }

  /** Replicates all global data of the primary. */
  follow(primary: DatacenterLog): void {
    const { record, line } = roleOf(primary.state);
    if (record === undefined) throw new Error(`${primary.name} has no federation`);
    if (roleOf(this.state).record === undefined) this.act({ type: 'join', record });
    const { revision } = roleOf(this.state);
    const items = [...globalItemsOf(primary.state).items()];
    const all = { items, absent: [], isCompared: false, rest: undefined };
    const { refusal } = this.act({
      type: 'apply',
      ...record,
      claim: record,
      revision,
      line,
      ...all,
    });
    if (refusal !== undefined) throw new Error(`${this.name} does not follow: ${refusal}`);
  }

  /** The value that clients of this datacenter read. */
  value(key = 'global/app'): string | undefined {
    const pair = treeOf(this.state, kvTable).get(key);
    return pair && Buffer.from(pair.value).toString();
  }

  /** The rollout `r`. */
  get rollout(): Rollout {
    const rollout = treeOf(this.state, rolloutTable).get(rolloutKey('r'));
    if (rollout === undefined) throw new Error(`${this.name} has no rollout`);
    return rollout;
  }
}

/** The primary dc1 of the datacenters dc1 to dc4. The key `global/app` is `old`. */
export function primaryLog(): DatacenterLog {
  const dc1 = new DatacenterLog('dc1');
  dc1.act({ type: 'found', secret: '0'.repeat(32) });
  for (const datacenter of ['dc2', 'dc3', 'dc4']) dc1.act({ type: 'admit', datacenter });
  dc1.write(keyWrite('global/app', 'old'));
  return dc1;
}

/** The record of a rollout `r` that sets `global/app` and `global/b` to `new`, first in dc2. */
export function newRollout({ state }: DatacenterLog): RolloutRecord {
  const changes = changesOf(state, [keyWrite('global/app', 'new'), keyWrite('global/b', 'new')]);
  if (typeof changes === 'string') throw new Error(changes);
  const origin = { id: 'r', description: '', startedBy: '', startedAtMs: 1 };
  const schedule = { waves: wavesOf({ waves: [['dc2']] }), holdMs: 1000, prefix: '' };
  return { ...origin, ...NOT_BEGUN, ...schedule, changes };
}

/** The primary and dc2, after the first wave of {@link newRollout} has opened. */
export function openedLogs(): { readonly dc1: DatacenterLog; readonly dc2: DatacenterLog } {
  const [dc1, dc2] = [primaryLog(), new DatacenterLog('dc2')];
  dc1.write(...startOperations(newRollout(dc1)));
  const decision = { type: 'open-wave', watched: ['dc2'], unwatched: [] } as const;
  dc1.write(...decisionOperations(dc1.state, { rollout: dc1.rollout, decision, wallMs: 2 }));
  dc2.follow(dc1);
  return { dc1, dc2 };
}

/** The parts of a datacenter's leader. Only those that a test names can be used. */
export function partsOf(log: DatacenterLog, parts: object): RolloutParts {
  const config = { datacenter: log.name };
  const holder = {
    get state() {
      return log.state;
    },
    onChanged: () => () => undefined,
  };
  const context = { config, clock: new ManualClock(), rng: seededRng(1) };
  const consensus = { leaderClock: context.clock };
  return { context, holder, consensus, ...parts } as unknown as RolloutParts;
}
