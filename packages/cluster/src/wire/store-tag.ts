import type { Tags } from '@konsul/serf';
import { type Recovery, STAGES } from '../core/member.js';
import type { GroupPart } from './tags.js';

// The store's server has one tag, since tags have little room. Its fields are separated by commas,
// and later releases may append some. The first is the newest version of commands that the server
// can apply, so that members can hold newer commands back until all servers know them.
// The tag is empty once the server has stopped. A copy has its fields in a tag `copy`, beside an empty one.
// Release 0.11 takes a tenth field of 1 as a veto against newer commands, so a new field takes the eleventh place.

export function encodeStoreTag(part: GroupPart, version: number): Tags {
  const text = encodeFields(part, version);
  if (part.isCopy === true) return { store: '', copy: text };
  return text === '' && part.hasStopped !== true ? {} : { store: text };
}

export function decodeStoreTag({ store, copy }: Tags): GroupPart {
  return copy === undefined ? decodeFields(store) : { isCopy: true, ...decodeFields(copy) };
}

function encodeFields({ server, hasWatchers }: GroupPart, version: number): string {
  if (server === undefined) return '';
  const { id, startCount, expect, stage, group, backup, recovery } = server;
  const fields = [
    version,
    id,
    startCount,
    expect,
    STAGES.indexOf(stage),
    Number(hasWatchers === true),
    group,
    group === undefined ? backup : undefined,
    recovery && encodeRecovery(recovery),
  ];
  return fields.join(',');
}

function decodeFields(store: string | undefined): GroupPart {
  if (!store)
    return { server: undefined, failedAt: undefined, hasWatchers: false, hasStopped: store === '' };
  const [, id = '', starts, expect, stage, watchers, group, backup, recovery] = store.split(',');
  const server = {
    id,
    startCount: Number(starts),
    expect: Number(expect),
    group: group || undefined,
    backup: backup || undefined,
    stage: STAGES[Number(stage)] ?? 'new',
    recovery: recovery ? decodeRecovery(recovery) : undefined,
  };
  return { server, failedAt: undefined, hasWatchers: watchers === '1' };
}

/** Undefined for a member without a server in the store. */
export function decodeStoreVersion({ store, copy = store }: Tags): number | undefined {
  return copy ? Number.parseInt(copy, 10) : undefined;
}

function encodeRecovery({ id, count, term, from, isComplete }: Recovery): string {
  const numbers = [count, term, from?.term ?? 0, from?.index ?? 0, Number(isComplete === true)];
  return [id, ...numbers.map((number) => number.toString(36))].join(' ');
}

function decodeRecovery(text: string): Recovery {
  const [id = '', ...rest] = text.split(' ');
  const [count = 0, term = 0, fromTerm = 0, index = 0, isComplete] = rest.map((digits) =>
    Number.parseInt(digits, 36),
  );
  const recovery = { id, count, term, from: { term: fromTerm, index } };
  return isComplete === 1 ? { ...recovery, isComplete: true } : recovery;
}
