import type { ByteString } from '../../../../store/byte-string.js';
import { type State, treeOf } from '../../../../store/state.js';
import { isSame } from '../../../../store/structural-equality.js';
import type { AnyTable, Table } from '../../../../store/table.js';
import { policyTable, roleTable, tokenTable } from '../../../access/acl/table.js';
import { authMethodTable, bindingRuleTable } from '../../../access/auth-methods/table.js';
import { checkTable, nodeTable, serviceTable } from '../../../data/catalog/table.js';
import { globalLockTable } from '../../../data/kv/global-lock-table.js';
import { kvTable } from '../../../data/kv/table.js';
import { mirrorTable } from '../../../data/mirrors/table.js';
import { queryTable } from '../../../data/queries/table.js';
import { sessionTable } from '../../../data/sessions/table.js';
import { globalKindsOf } from '../../../global/federation/kinds.js';
import { prefixTable, rolloutTable } from '../../../governance/rollouts/table.js';
import { areaTable } from '../../../links/areas/table.js';
import { rootTable } from '../../../mesh/authority/table.js';
import { configTable } from '../../../mesh/config-entries/table.js';
import { listingTable, machineTable } from '../../machines/table.js';
import type { Difference } from '../restore-plan.js';

/** The tables that users know, with the names of their rows, and of their global rows if these differ. */
const COMPARED: readonly (readonly [table: AnyTable, name: string, globalName?: string])[] = [
  [kvTable, 'keys', 'global keys'],
  [policyTable, 'policies'],
  [roleTable, 'roles'],
  [tokenTable, 'local tokens', 'global tokens'],
  [authMethodTable, 'auth methods'],
  [bindingRuleTable, 'binding rules'],
  [configTable, 'config entries'],
  [queryTable, 'queries', 'global queries'],
  [rootTable, 'root certificates'],
  [globalLockTable, 'global locks'],
  [rolloutTable, 'rollouts'],
  [prefixTable, 'rollout prefixes'],
  [sessionTable, 'sessions'],
  [nodeTable, 'nodes'],
  [serviceTable, 'service instances'],
  [checkTable, 'checks'],
  [areaTable, 'network areas'],
  [mirrorTable, 'mirrors'],
  [machineTable, 'machines'],
  [listingTable, 'services of machines'],
];

/** A row that two states do not have in common. */
export interface DifferentRow {
  readonly kind: string;
  readonly key: ByteString;
  readonly isGlobal: boolean;
  readonly how: Exclude<keyof Difference, 'kind'>;
}

/**
 * Compares the rows of two states, without their indexes. Yields undefined for each equal row, so
 * that the caller can pause.
 */
export function* differentRows(backup: State, running: State): Generator<DifferentRow | undefined> {
  for (const [anyTable, name, globalName = name] of COMPARED) {
    const table = anyTable as Table<object>;
    const [saved, present] = [treeOf(backup, table), treeOf(running, table)];
    const global = globalKindsOf(running).find((kind) => kind.table.name === table.name);
    const rowAt = (key: ByteString, how: DifferentRow['how']): DifferentRow => {
      const isGlobal = global !== undefined && key.startsWith(global.prefix);
      return { kind: isGlobal ? globalName : name, key, isGlobal, how };
    };
    let commonCount = 0;
    for (const { key, value } of saved.entries()) {
      const other = present.get(key);
      if (other === undefined) yield rowAt(key, 'onlyInBackup');
      else {
        commonCount += 1;
        yield hasSameContent(value, other) ? undefined : rowAt(key, 'different');
      }
    }
    if (commonCount === present.size) continue;
    for (const { key } of present.entries()) {
      yield saved.get(key) === undefined ? rowAt(key, 'notInBackup') : undefined;
    }
  }
}

function hasSameContent(one: object, other: object): boolean {
  // Most rows have the same indexes, too, and need no copies.
  return isSame(one, other) || isSame(contentOf(one), contentOf(other));
}

function contentOf(row: { readonly createIndex?: number; readonly modifyIndex?: number }): object {
  const { createIndex, modifyIndex, ...content } = row;
  return content;
}
