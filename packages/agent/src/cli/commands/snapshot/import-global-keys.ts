import { Buffer } from 'node:buffer';
import type { FlagValues } from '@konsul/runtime/command-line';
import { AgentError } from '../../../errors.js';
import { readRules } from '../../../features/access/acl/rules/read-rules.js';
import { policyTable } from '../../../features/access/acl/table.js';
import { GLOBAL_PREFIX } from '../../../features/data/kv/global-keys.js';
import { type KvPair, kvTable } from '../../../features/data/kv/table.js';
import { otherPrimary, roleOf } from '../../../features/global/federation/table.js';
import type {
  ConvertedRow,
  Finding,
} from '../../../features/operations/snapshots/consul/conversion.js';
import {
  type ImportProgress,
  importTable,
} from '../../../features/operations/snapshots/import/batch.js';
import { fromByteString, toByteString } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { oneLine } from '../../printable.js';
import type { Source, Target } from './import-plan.js';

const SHOWN_COUNT_MAX = 50;

/** The operator's answer to keys below `global/` that two datacenters of Consul both have. */
export type KeyChoice =
  | { readonly type: 'stop' | 'keep' | 'replace' }
  | { readonly type: 'rename'; readonly prefix: string };

/** @throws AgentError if the flags contradict each other. */
export function keyChoiceOf(flags: FlagValues): KeyChoice {
  const word = flags.text('global-keys')?.trim().toLowerCase();
  const given = flags.text('rename-global')?.trim().replace(/^\/+/, '');
  if (given !== undefined) {
    const prefix = given.endsWith('/') ? given : `${given}/`;
    if (word === undefined && given !== '' && !prefix.startsWith(GLOBAL_PREFIX)) {
      return { type: 'rename', prefix };
    }
    const detail = `-rename-global takes a prefix outside ${GLOBAL_PREFIX}, and excludes -global-keys`;
    throw new AgentError('INVALID_USAGE', detail);
  }
  if (word === undefined) return { type: 'stop' };
  if (word === 'keep' || word === 'replace') return { type: word };
  throw new AgentError('INVALID_USAGE', `-global-keys takes keep or replace, not "${word}"`);
}

/** The key of a row below `global/`; undefined for any other row. */
export function globalPairOf(row: ConvertedRow): KvPair | undefined {
  if (row.table !== kvTable.number || !row.key.startsWith(GLOBAL_PREFIX)) return undefined;
  return kvTable.record.decode(row.bytes) as KvPair;
}

export function haveSameValue(one: KvPair, other: KvPair): boolean {
  return one.flags === other.flags && Buffer.from(one.value).equals(other.value);
}

/**
 * Applies the operator's choice to the keys below `global/`. Each datacenter of Consul has its own,
 * and a federation has only one of each.
 *
 * @throws AgentError that lists the keys which need a choice.
 */
export function withGlobalKeys(
  source: Source,
  choice: KeyChoice,
  {
    target,
    primary,
    isRestart,
  }: { readonly target: Target; readonly primary: Target; readonly isRestart: boolean },
): Source {
  if (choice.type === 'rename') return renamed(source, choice.prefix, primary.state);
  const isSecondary = otherPrimary(target.state, target.datacenter) !== undefined;
  const isAlone = (roleOf(target.state).record?.members.length ?? 1) <= 1;
  const progressIn = ({ state }: Target): ImportProgress | undefined =>
    isRestart ? undefined : treeOf(state, importTable).get(source.id);
  if (choice.type === 'replace' || (choice.type === 'stop' && isAlone)) return source;
  if (progressIn(target)?.isComplete === true) return source;
  // An interrupted import has not stored its choice, so the keys that are left need it again.
  const writtenPosition = progressIn(primary)?.position ?? 0;
  const conflicts = new Map<ConvertedRow, string>();
  for (const row of source.rows) {
    const pair = globalPairOf(row);
    if (pair === undefined || row.position <= writtenPosition) continue;
    const present = treeOf(primary.state, kvTable).get(pair.key);
    const isOther =
      present !== undefined && (!haveSameValue(pair, present) || present.session !== pair.session);
    if (isOther)
      conflicts.set(
        row,
        `${primary.datacenter} has ${haveSameValue(pair, present) ? 'another lock on it' : 'another value'}`,
      );
    else if (isSecondary && pair.session !== '' && choice.type === 'stop') {
      conflicts.set(row, 'its lock would be released');
    }
  }
  if (conflicts.size === 0) return source;
  if (choice.type === 'stop') throw conflictError(conflicts);
  const kept = Array.from(
    conflicts,
    ([{ subject }, text]): Finding => ({ ...subject, type: 'unneeded', text }),
  );
  const rows = source.rows.filter((row) => !conflicts.has(row));
  return { ...source, rows, findings: [...source.findings, ...kept] };
}

function conflictError(conflicts: ReadonlyMap<ConvertedRow, string>): AgentError {
  const lines = Array.from(
    conflicts,
    ([row, text]) => `  ${JSON.stringify(row.subject.name)}: ${text}`,
  );
  const hiddenCount = lines.length - SHOWN_COUNT_MAX;
  return new AgentError(
    'INVALID_USAGE',
    [
      `Nothing was imported. Keys below ${GLOBAL_PREFIX} are the same in all datacenters of a federation, and these cannot be merged:`,
      ...lines.slice(0, SHOWN_COUNT_MAX).map(oneLine),
      ...(hiddenCount > 0
        ? [`  and ${hiddenCount} more; -dry-run -global-keys=keep lists all`]
        : []),
      'Run the command again with one of:',
      `  -rename-global=PREFIX  keeps all keys below ${GLOBAL_PREFIX} in this datacenter, with their locks, below PREFIX`,
      "  -global-keys=keep      keeps the federation's values",
      "  -global-keys=replace   writes the snapshot's values, for all datacenters",
    ].join('\n'),
  );
}

function renamed(source: Source, prefix: string, primary: State): Source {
  const taken = new Set(
    source.rows.filter(({ table }) => table === kvTable.number).map(({ key }) => key),
  );
  let count = 0;
  const rows = source.rows.map((row) => {
    const pair = globalPairOf(row);
    if (pair === undefined) return row;
    const key = toByteString(prefix) + pair.key.slice(GLOBAL_PREFIX.length);
    const name = fromByteString(key);
    if (taken.has(key)) {
      const detail = `Nothing was imported: the snapshot has a key ${JSON.stringify(name)} already; give -rename-global another prefix`;
      throw new AgentError('INVALID_USAGE', detail);
    }
    count += 1;
    const bytes = kvTable.record.encode({ ...pair, key });
    return { ...row, key, bytes, subject: { ...row.subject, name } };
  });
  if (count === 0) return source;
  const denies = hasRulesFor([GLOBAL_PREFIX, prefix], source, primary);
  const rules = denies
    ? '; policies name one of the two prefixes, so other permissions apply to them'
    : '';
  const text = `they are below ${prefix} here${rules}`;
  const finding: Finding = {
    kind: 'keys below',
    name: GLOBAL_PREFIX,
    type: 'changed',
    denies,
    text,
  };
  return { ...source, rows, findings: [...source.findings, finding] };
}

/** Whether a policy may give other rights below one of the prefixes than on all keys. */
function hasRulesFor(prefixes: readonly string[], { rows }: Source, primary: State): boolean {
  const imported = rows.filter(({ table }) => table === policyTable.number);
  const policies = [
    ...imported.map(({ bytes }) => policyTable.record.decode(bytes)),
    ...Array.from(treeOf(primary, policyTable).entries(), ({ value }) => value),
  ];
  const isNamed = (name: string): boolean =>
    name !== '' && prefixes.some((one) => name.startsWith(one) || one.startsWith(name));
  return policies.some((policy) => {
    const read = 'rules' in policy ? readRules(policy.rules) : undefined;
    return (
      read?.type === 'rules' && read.rules.some(({ word, name }) => word === 'key' && isNamed(name))
    );
  });
}
