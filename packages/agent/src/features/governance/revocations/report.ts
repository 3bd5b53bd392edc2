import {
  covers,
  hasForeignCopy,
  type Item,
  isKeptVersion,
  newestLostWrite,
  type TakeOver,
  type Version,
} from '@konsul/replicator/core/internal';
import type { ByteString } from '../../../store/byte-string.js';
import type { State } from '../../../store/state.js';
import { GLOBAL_POLICIES, GLOBAL_ROLES, GLOBAL_TOKENS } from '../../access/acl/table.js';
import { globalItemsOf, stateReader } from '../../global/federation/global-items.js';
import { NAMED_MAX } from '../../global/federation/reduce.js';
import { roleOf } from '../../global/federation/table.js';
import type { ReportedItem, RevocationReport } from './messages.js';
import { setAsideIn } from './set-aside.js';
import { INTENTIONS_PREFIX, sourceVersionsOf } from './sources.js';

const ACCESS_PREFIXES = [GLOBAL_TOKENS, GLOBAL_POLICIES, GLOBAL_ROLES, INTENTIONS_PREFIX];

/** The size of the values after which the next report begins. */
const REPORT_BYTES = 262_144;

/**
 * Lists the access rules in which an answer of the primary may undo writes of this datacenter.
 * Without lost writes, these are only the outdated intentions that a comparison finds.
 */
export function reportsBefore(state: State, answer: TakeOver): readonly RevocationReport[] {
  const { line } = roleOf(state);
  const reader = stateReader(state);
  const items = globalItemsOf(state);
  const applied = line.flatMap(({ run, end }) => (end > 0 ? [{ run, index: end }] : []));
  // Without a common run, the data is a first copy, or comes from a backup of another federation.
  const runs = new Set(answer.line.map(({ run }) => run));
  if (!applied.some(({ run }) => runs.has(run))) return [];
  const isWhole = !hasForeignCopy(line, answer.line);
  const hasLostWrites = newestLostWrite(line, answer.line) !== undefined;
  // A version of another run is older than the membership, or comes from an unfinished copy.
  const isLost = (version: Version): boolean =>
    !covers(answer.line, version) &&
    applied.some(({ run }) => run === version.run) &&
    !isKeptVersion(line, answer.line, version);
  const isSetAside = setAsideIn(state);
  const isReported = (key: ByteString, theirs: Item | undefined): boolean => {
    if (!ACCESS_PREFIXES.some((prefix) => key.startsWith(prefix))) return false;
    const mine = items.head(key)?.version;
    if (mine === undefined && theirs?.value === undefined) return false;
    const isLostHere = mine === undefined ? isWhole && hasLostWrites : isLost(mine);
    if (theirs?.value !== undefined && covers(line, theirs.version)) {
      // An item that a merge or an unfinished copy has set aside is missing, but was not deleted.
      return isLostHere && !isSetAside(theirs);
    }
    // The primary has changed the item itself. Only intentions are merged then, source by source.
    if (!key.startsWith(INTENTIONS_PREFIX)) return false;
    // A primary that has merged this datacenter's history counts all its writes as received, even
    // those that lost against its own. A comparison follows every merge.
    const isReceived = mine !== undefined && covers(answer.line, mine);
    return (
      isLostHere || (answer.isCompared && isWhole && isReceived && theirs?.value !== undefined)
    );
  };
  const keys = [
    ...answer.items.filter((item) => isReported(item.key, item)).map(({ key }) => key),
    ...answer.absent.filter((key) => isReported(key, undefined)),
  ];
  const reported = [...new Set(keys)].map((key): ReportedItem => {
    const mine = items.get(key);
    const versions = mine === undefined ? [] : [...sourceVersionsOf(reader, mine)];
    const lost = versions.filter(([, version]) => isLost(version));
    const received = mine && !isLost(mine.version) ? mine.version : undefined;
    return { key, value: mine?.value, newSources: lost.map(([name]) => name), received };
  });
  return inParts(reported).map((part) => ({ applied, items: part }));
}

/** A primary refuses a report of more than `NAMED_MAX` items. */
function inParts(items: readonly ReportedItem[]): readonly (readonly ReportedItem[])[] {
  const parts: ReportedItem[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const item of items) {
    if (bytes >= REPORT_BYTES || parts.at(-1)?.length === NAMED_MAX) {
      parts.push([]);
      bytes = 0;
    }
    parts.at(-1)?.push(item);
    bytes += item.value?.length ?? 0;
  }
  return parts;
}
