import { declaredProtocol } from '@konsul/mesh/core/internal';
import { type State, treeOf } from '../../../store/state.js';
import { isSame } from '../../../store/structural-equality.js';
import { entriesIn } from './routing-problem.js';
import { configTable, entryKey, type JsonObject } from './table.js';

const INTENTIONS = 'service-intentions';

/** An entry as a write leaves it. A deleted entry has no content. */
export interface ChangedEntry {
  readonly kind: string;
  readonly name: string;
  readonly content?: JsonObject;
}

type Lookup = (kind: string, name: string) => JsonObject | undefined;

/**
 * Why a write would give a TCP service an intention with HTTP `Permissions`; undefined if it would
 * not. A stored pair of that kind may stay, so that the service's other intentions can be changed.
 */
export function protocolProblem(changed: ChangedEntry, state: State): string | undefined {
  const known = entriesIn(state);
  const before: Lookup = (kind, name) => known.get(kind, name)?.content;
  const changedKey = entryKey(changed.kind, changed.name);
  const after: Lookup = (kind, name) =>
    entryKey(kind, name) === changedKey ? changed.content : before(kind, name);
  for (const service of concernedServices(changed, state)) {
    const stored = conflictsOf(service, before);
    const added = conflictsOf(service, after).find(
      (one) => !stored.some((other) => isSame(one, other)),
    );
    if (added === undefined) continue;
    return `the intention for ${JSON.stringify(added.source)} has HTTP Permissions, which "${service}" cannot have with the protocol tcp; give the intention an Action, or the service another Protocol in its service-defaults`;
  }
  return undefined;
}

function concernedServices({ kind, name }: ChangedEntry, state: State): readonly string[] {
  if (kind === INTENTIONS || kind === 'service-defaults') return [name];
  if (kind !== 'proxy-defaults') return [];
  const all = treeOf(state, configTable).entries(entryKey(INTENTIONS));
  return Array.from(all, ({ value }) => value.name);
}

function conflictsOf(
  service: string,
  get: Lookup,
): readonly { readonly source: unknown; readonly permissions: unknown }[] {
  const named = [get('service-defaults', service)?.['Protocol']];
  if (service === '*' || declaredProtocol(named, get('proxy-defaults', 'global')) !== 'tcp')
    return [];
  const sources = get(INTENTIONS, service)?.['Sources'];
  return (Array.isArray(sources) ? sources : []).flatMap((one: JsonObject | null) => {
    const { Name: source, Permissions: permissions } = one ?? {};
    return Array.isArray(permissions) && permissions.length > 0 ? { source, permissions } : [];
  });
}
