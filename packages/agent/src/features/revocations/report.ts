import { covers, type Item, newestLostWrite, type TakeOver } from '@konsul/replicator/core';
import type { ByteString } from '../../store/byte-string.js';
import type { State } from '../../store/state.js';
import { GLOBAL_POLICIES, GLOBAL_ROLES, GLOBAL_TOKENS } from '../acl/table.js';
import { GlobalItems, stateReader } from '../federation/global-items.js';
import { globalKinds } from '../federation/kinds.js';
import { roleOf } from '../federation/table.js';
import type { ReportedItem, RevocationReport } from './messages.js';
import { INTENTIONS_PREFIX, sourceVersionsOf } from './sources.js';

const ACCESS_PREFIXES = [GLOBAL_TOKENS, GLOBAL_POLICIES, GLOBAL_ROLES, INTENTIONS_PREFIX];

/** The size of the values after which the next report begins. */
const REPORT_BYTES = 262_144;

/**
 * Lists the access rules in which an answer of the primary would undo writes that the primary never
 * received. The list is empty unless another datacenter was promoted without those writes.
 */
export function reportsBefore(state: State, answer: TakeOver): readonly RevocationReport[] {
  const { line } = roleOf(state);
  const reader = stateReader(state);
  const items = new GlobalItems(globalKinds, reader);
  const applied = line.flatMap(({ run, end }) => (end > 0 ? [{ run, index: end }] : []));
  const mayHaveDeleted = newestLostWrite(line, answer.line) !== undefined;
  const isUndone = (key: ByteString, theirs: Item | undefined): boolean => {
    if (!ACCESS_PREFIXES.some((prefix) => key.startsWith(prefix))) return false;
    const isThere = theirs?.value !== undefined;
    const isKnown = isThere && covers(line, theirs.version);
    // Intentions are merged source by source. Any other item stays as the primary has changed it.
    if (!isKnown && !key.startsWith(INTENTIONS_PREFIX)) return false;
    const version = items.head(key)?.version;
    if (version === undefined) return isThere && mayHaveDeleted;
    // An item of another run is older than the membership, or comes from an unfinished copy.
    return !covers(answer.line, version) && applied.some(({ run }) => run === version.run);
  };
  const keys = [
    ...answer.items.filter((item) => isUndone(item.key, item)).map(({ key }) => key),
    ...answer.absent.filter((key) => isUndone(key, undefined)),
  ];
  const reported = [...new Set(keys)].map((key): ReportedItem => {
    const mine = items.get(key);
    const versions = mine === undefined ? [] : [...sourceVersionsOf(reader, mine)];
    const lost = versions.filter(([, version]) => !covers(answer.line, version));
    return { key, value: mine?.value, newSources: lost.map(([name]) => name) };
  });
  return inParts(reported).map((part) => ({ applied, items: part }));
}

function inParts(items: readonly ReportedItem[]): readonly (readonly ReportedItem[])[] {
  const parts: ReportedItem[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const item of items) {
    if (bytes >= REPORT_BYTES) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)?.push(item);
    bytes += item.value?.length ?? 0;
  }
  return parts;
}
