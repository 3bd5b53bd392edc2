import { itemKinds, type RoleAction, type WriteOperation } from '@konsul/replicator/core/internal';
import { globalValue } from '../../src/features/data/kv/global-keys.js';
import { federationCommand } from '../../src/features/global/federation/commands.js';
import type { FederationResult } from '../../src/features/global/federation/reduce.js';
import { globalKinds } from '../../src/features/registry.js';
import { stateSchema } from '../../src/features/state-machine.js';
import { entryOf } from '../../src/store/command-set.js';
import { StateHolder } from '../../src/store/state-holder.js';

/** The operation that sets a global key; undefined deletes it. */
export function keyWrite(key: string, text: string | undefined): WriteOperation {
  if (text === undefined) return { type: 'delete', key };
  return { type: 'set', key, kind: itemKinds.kv, value: globalValue(0n, Buffer.from(text)) };
}

/** The log of dc1, which has created a federation. */
export class PrimaryLog {
  readonly holder: StateHolder = new StateHolder(stateSchema);

  constructor() {
    this.#apply({ type: 'found', secret: '0'.repeat(32) });
  }

  /** Applies a write. @returns the reason if it was refused, otherwise undefined. */
  write(...operations: readonly WriteOperation[]): string | undefined {
    return this.#apply({ type: 'write', claim: undefined, id: undefined, operations }).refusal;
  }

  #apply(action: RoleAction): FederationResult {
    const command = { action, random: '1'.repeat(16), pool: [] };
    const entry = entryOf(federationCommand(globalKinds), { datacenter: 'dc1', command });
    const result = this.holder.apply(entry, this.holder.appliedIndex + 1);
    if (result.type !== 'value') throw new Error(JSON.stringify(result));
    return result.value as FederationResult;
  }
}
