import { toByteString } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { typeAndName } from '../../governance/global-history/entry-types.js';
import { changesOfEntry } from '../../governance/global-history/revisions.js';
import { changeTable } from '../../governance/global-history/table.js';
import type { Change } from './messages.js';

type Subject = Pick<Change, 'kind' | 'subject' | 'service' | 'detail'>;

/** Adds the revision to a change of global data, if the same log entry has recorded one. */
export function withRevision<One extends Subject>(change: One, before: State, after: State): One {
  const entry = entryOf(change);
  if (entry === undefined) return change;
  const { type, name } = typeAndName(toByteString(entry));
  const key = type.keyOf(name, after);
  const [was, revision] = [before, after].map(
    (state) => changesOfEntry(treeOf(state, changeTable), key).at(-1)?.revision,
  );
  return revision === was ? change : { ...change, revision };
}

/** The name of the changed item, as `konsul global history` takes it. */
function entryOf({ kind, subject, service, detail }: Subject): string | undefined {
  if (kind === 'key') return subject;
  if (kind === 'entry') return `config-entry/${subject}/${service}`;
  return ['policy', 'role', 'token'].includes(kind) ? `acl-${kind}/${detail}` : undefined;
}
