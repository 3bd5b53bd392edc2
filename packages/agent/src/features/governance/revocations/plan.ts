import {
  type Item,
  itemKinds,
  type Version,
  type WriteOperation,
} from '@konsul/replicator/core/internal';
import type { State } from '../../../store/state.js';
import { globalItemsOf, stateReader } from '../../global/federation/global-items.js';
import { globalKindsOf } from '../../global/federation/kinds.js';
import { kindOf, problemOf } from '../../global/federation/replace-items.js';
import { withoutStaged } from '../../global/federation/staged-items.js';
import { entryDefinitionCodec, entryKey } from '../../mesh/config-entries/table.js';
import { INTENTIONS_KIND, WILDCARD } from '../../mesh/intentions/model.js';
import type { ReportedItem, RevocationReport } from './messages.js';
import { AclNarrower, type Replacement, type RightsSettings } from './narrow-acl.js';
import { narrowIntentions } from './narrow-intentions.js';
import { setAsideIn } from './set-aside.js';
import { entryIn, INTENTIONS_PREFIX, sourceVersionsOf } from './sources.js';

/** The write of one item, on condition that the item is still as it was during the planning. */
export type Revocation = Extract<WriteOperation, { readonly type: 'set' | 'delete' }>;

/** Tokens come first: a token that is deleted cannot gain a right from a changed policy. */
const ORDER = [itemKinds.aclToken, itemKinds.aclRole, itemKinds.aclPolicy, itemKinds.intention];

/**
 * Computes the writes by which the primary takes over the revocations in a report.
 *
 * If the reporting datacenter has applied the write that gave a right its present form, then any
 * difference in the report comes from a later write. Otherwise the primary has changed the right
 * itself, and it stays. So a report that arrives again cannot undo a later grant, although
 * it adds a lost denial again.
 *
 * Yields wherever the caller may let other work run.
 */
export function* planRevocations(
  state: State,
  report: RevocationReport,
  settings: RightsSettings,
): Generator<undefined, readonly Revocation[]> {
  const items = globalItemsOf(state);
  const applied = new Map(report.applied.map(({ run, index }) => [run, index]));
  const isSeen = ({ run, index }: Version): boolean => index <= (applied.get(run) ?? -1);
  const acl = new AclNarrower(withoutStaged(state, globalKindsOf(state)), settings);
  const isSetAside = setAsideIn(state);
  const revocations: Revocation[] = [];
  for (const kind of ORDER) {
    for (const reported of report.items) {
      const { key } = reported;
      if (kindOf(globalKindsOf(state), key)?.number !== kind) continue;
      yield;
      const found = items.get(key);
      const present = found?.value && { ...found, value: found.value };
      const values = [present?.value, reported.value];
      if (values.some((value) => value && problemOf(globalKindsOf(state), key, value))) continue;
      let next: Replacement | undefined;
      if (kind === itemKinds.intention) next = narrowEntry(state, { present, reported, isSeen });
      else if (present && isSeen(present.version))
        next = yield* acl.narrow(present, reported.value);
      if (next === undefined) continue;
      // A received write is merely outdated, unless it has lost in a merge.
      if (reported.received && !isSetAside({ key, version: reported.received })) continue;
      const expected = present?.version;
      revocations.push(
        next.value === undefined
          ? { type: 'delete', key, expected }
          : { type: 'set', key, kind, value: next.value, expected: expected ?? 'absent' },
      );
    }
  }
  return revocations;
}

interface SplitEntry {
  readonly present: Item | undefined;
  readonly reported: ReportedItem;
  readonly isSeen: (version: Version) => boolean;
}

function narrowEntry(
  state: State,
  { present, reported, isSeen }: SplitEntry,
): Replacement | undefined {
  const [ours, theirs] = [entryIn(present?.value), entryIn(reported.value)];
  const entry = ours ?? theirs;
  if (entry === undefined || !reported.key.startsWith(INTENTIONS_PREFIX)) return undefined;
  const reader = stateReader(state);
  const versions = present && sourceVersionsOf(reader, present);
  const isEntrySeen = present !== undefined && isSeen(present.version);
  const added = new Set(reported.newSources);
  const forAll = globalItemsOf(state).get(entryKey(INTENTIONS_KIND, WILDCARD));
  const sources = narrowIntentions({
    present: ours,
    reported: theirs,
    fallback: entry.name === WILDCARD ? undefined : entryIn(forAll?.value),
    isSeen(name) {
      const version = versions?.get(name);
      return isEntrySeen || (version !== undefined && isSeen(version));
    },
    isAdded: (name) => isEntrySeen || added.has(name),
  });
  if (sources === undefined) return undefined;
  const next = { ...entry, content: { ...entry.content, Sources: sources } };
  return { value: sources.length === 0 ? undefined : entryDefinitionCodec.encode(next) };
}
