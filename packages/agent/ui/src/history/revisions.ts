import type * as api from '@konsul/client/api';
import { type Permission, toWrite, toWriteEntry } from '../data/permissions';
import { countOf, sizeOf } from '../data/words';
import { bytesOf, textOf } from '../keys/key-value';

/** The name under which the history knows the subject of a change; undefined if it keeps none. */
export function entryOf({ Kind, Subject, Service, Detail }: api.UiChange): string | undefined {
  if (Kind === 'key') return Subject;
  if (Kind === 'entry') return `config-entry/${Subject}/${Service}`;
  return ['policy', 'role', 'token'].includes(Kind) ? `acl-${Kind}/${Detail}` : undefined;
}

/** The permissions that the undo of a config entry, policy, role or token needs. */
export function permissionsFor(entry: string): readonly Permission[] {
  const [type = '', ...name] = entry.split('/');
  if (type === 'config-entry') return [toWriteEntry(name.join('/'))];
  return type.startsWith('acl-') ? [toWrite('acl')] : [];
}

/** A revision as lines that can be compared; undefined if the history lacks its value. */
export function linesOf(revision: api.GlobalRevision): string | undefined {
  const { State, Entry, Value = '', Flags } = revision;
  if (State !== 'present') return State === 'absent' ? '' : undefined;
  if (Entry === undefined) {
    const text = textOf({ Value }) ?? `(binary, ${sizeOf(bytesOf({ Value }).length)})`;
    return Flags ? `${text}\n(flags: ${Flags})` : text;
  }
  // In JSON, all rules of a policy would be one line.
  const { Rules, ...rest } = Entry;
  return typeof Rules === 'string' ? `${jsonOf(rest)}\n${Rules}` : jsonOf(Entry);
}

function jsonOf(entry: object): string {
  return JSON.stringify(entry, (_, one) => (typeof one === 'bigint' ? String(one) : one), 2);
}

/** The consequences of restoring a revision, in words. */
export function planOf(current: api.GlobalRevision, wanted: api.GlobalRevision): string {
  const laterCount = current.Revision - wanted.Revision - 1;
  const loss = laterCount > 0 ? ` It also discards ${countOf(laterCount, 'later change')}.` : '';
  return effectOf(current, wanted) + loss;
}

function effectOf(current: api.GlobalRevision, wanted: api.GlobalRevision): string {
  const { Key, State } = current;
  if (wanted.State === 'absent') return `This deletes ${Key} in every datacenter.`;
  const plan = `This restores revision ${wanted.Revision} of ${Key} in every datacenter.`;
  return Key.startsWith('acl-token/') && State === 'absent'
    ? `${plan} The secret of the deleted token becomes valid again.`
    : plan;
}
