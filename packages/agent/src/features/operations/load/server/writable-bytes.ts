import type { Pace } from '@konsul/runtime/internal';
import { PrefixSums, type Tree } from '@konsul/runtime/tree/internal';
import type { AclPermissions } from '../../../../request/access-rule.js';
import type { ByteString } from '../../../../store/byte-string.js';
import { type State, treeOf } from '../../../../store/state.js';
import { RuleSet } from '../../../access/acl/rules/rule-set.js';
import { bytesOfRow, type StoredRow } from '../../../data/kv/row-bytes.js';
import { kvTable, tombstoneTable } from '../../../data/kv/table.js';

export interface StoredBytes {
  readonly liveBytes: number;
  /** Those of the tombstones of deleted keys. */
  readonly deletedBytes: number;
}

/** The sums so far for one set of rights. */
interface Meter {
  /** With the rules, it tells the rights apart. */
  readonly id: string;
  /** Every writable key begins with exactly one of these. */
  readonly prefixes: readonly ByteString[];
  readonly sums: PrefixSums<StoredRow>;
}

/** Counts the bytes of the keys that a caller may write, and of their tombstones. */
export class WritableBytes {
  /** By rules, so that a meter ends with them. */
  readonly #meters = new WeakMap<object, Meter>();

  async count(state: State, may: AclPermissions, pace: Pace): Promise<StoredBytes> {
    const { prefixes, sums } = this.#meterOf(may);
    const amountOf = (row: StoredRow): number =>
      may({ resource: 'key', name: row.key, access: 'write' }) ? bytesOfRow(row) : 0;
    const sumOf = async (tree: Tree<StoredRow>): Promise<number> => {
      let bytes = 0;
      for (const prefix of prefixes) {
        const steps = sums.of(tree, prefix, amountOf);
        let step = steps.next();
        for (; step.done !== true; step = steps.next()) if (pace.isDue(0)) await pace.next();
        bytes += step.value;
      }
      return bytes;
    };
    return {
      liveBytes: await sumOf(treeOf(state, kvTable) as Tree<StoredRow>),
      deletedBytes: await sumOf(treeOf(state, tombstoneTable) as Tree<StoredRow>),
    };
  }

  #meterOf(may: AclPermissions): Meter {
    const id = `${may.defaultPolicy} ${may.withheld?.id}`;
    const known = may.rules && this.#meters.get(may.rules);
    if (known?.id === id) return known;
    const meter = { id, prefixes: writablePrefixes(may), sums: new PrefixSums<StoredRow>() };
    if (may.rules !== undefined) this.#meters.set(may.rules, meter);
    return meter;
  }
}

function writablePrefixes({ rules, defaultPolicy }: AclPermissions): readonly ByteString[] {
  if (!(rules instanceof RuleSet) || defaultPolicy !== 'deny') return [''];
  const prefixes: ByteString[] = [];
  for (const name of [...rules.namesAllowing('key', 'write')].sort()) {
    const last = prefixes.at(-1);
    if (last === undefined || !name.startsWith(last)) prefixes.push(name);
  }
  return prefixes;
}
