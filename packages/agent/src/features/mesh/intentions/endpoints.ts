import { demandAll, listOf } from '../../../kit/access-rules.js';
import { outcomeCodec, textCodec } from '../../../kit/plain-codecs.js';
import { plainRecord } from '../../../kit/plain-records.js';
import { storedPart } from '../../../kit/plain-views.js';
import { outcomeOf } from '../../../kit/write-outcome.js';
import type { AclDemand } from '../../../request/access-rule.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { foldCase, tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { entryCodec } from '../../../store/command-set.js';
import { type Filtered, filteredOut } from '../../../store/filtered.js';
import {
  count,
  demand,
  type Field,
  flag,
  listCodec,
  mappedCodec,
  maybe,
  messageCodec,
  nested,
  passingBytes,
  text,
  texts,
} from '../../../store/message.js';
import { listValues } from '../../../store/read-table.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { stagedTable } from '../../global/federation/table.js';
import type { GlobalWriteEndpoint } from '../../global-rule.js';
import { residencyOf, watchRegionsHook } from '../../residency.js';
import { putEntry } from '../config-entries/commands.js';
import { entryDemands } from '../config-entries/endpoints.js';
import { intentionFields } from '../config-entries/intention-fields.js';
import { intentionDemand } from '../config-entries/kinds.js';
import {
  type ConfigEntry,
  configTable,
  entryKey,
  jsonObjectCodec,
} from '../config-entries/table.js';
import {
  applyIntention,
  definitionOf,
  deleteIntention,
  type IntentionCommand,
  setIntention,
} from './commands.js';
import { type EditOutcome, editedEntry, type IntentionEdit } from './edit.js';
import {
  actingIntentionsOf,
  concerns,
  INTENTIONS_KIND,
  type Intention,
  inOrder,
  inOrderOfEntries,
  intentionsOf,
  WILDCARD,
} from './model.js';
import { tcpRefusal } from './tcp-refusal.js';

interface TravellingIntention extends Omit<Intention, 'permissions'> {
  readonly permissions: Readonly<Record<string, unknown>>;
}
const travelling = messageCodec<TravellingIntention>({
  source: text(1),
  destination: text(2),
  action: text(3),
  permissions: nested(4, jsonObjectCodec),
  ...plainRecord(intentionFields),
  sourceType: text(6),
  id: text(7),
  meta: nested(8, jsonObjectCodec),
  createIndex: count(14),
  modifyIndex: count(15),
});
export const intentionCodec: Codec<Intention> = {
  encode: ({ permissions, ...others }) =>
    travelling.encode({ ...others, permissions: { all: permissions } }),
  decode(bytes) {
    const decoded = travelling.decode(bytes);
    if ('type' in decoded) return decoded;
    const { all } = decoded.permissions;
    return { ...decoded, permissions: Array.isArray(all) ? all : [] };
  },
};
const intentionsCodec = listCodec(intentionCodec);

const sourceRead = (name: string): AclDemand => ({
  resource: 'intention',
  name,
  access: 'read',
});

/**
 * Selects the intentions whose source, destination or id is one of these names.
 */
export interface MatchRequest {
  /** `source` or `destination`; for {@link intentionList}, `destination` or `id`. */
  readonly by: string;
  readonly names: readonly string[];
}

/** Selects all intentions. */
export const EVERY_INTENTION: MatchRequest = { by: '', names: [] };

const matchCodec: Codec<MatchRequest> = messageCodec({ by: text(1), names: texts(2) });

function allIntentions(state: State, watch: WatchSet): QueryAnswer<Filtered<Intention>> {
  const { index, value } = listValues(state, configTable, watch, entryKey(INTENTIONS_KIND));
  return { index, value: inOrderOfEntries(value, intentionsOf, () => true) };
}

/** The intentions that apply to some sources. It reads and watches only the entries that name one, or `*`. */
function intentionsFrom(
  state: State,
  names: readonly string[],
  watch: WatchSet,
): QueryAnswer<Filtered<Intention>> {
  const sources = new Set([...names, WILDCARD].map(foldCase));
  const bySource = treeOf(state, configTable, 'intentionSource');
  const ranges = Array.from(sources, (name) => bySource.entriesWatched(tableKey(name), watch));
  const value = inOrderOfEntries(
    distinctEntries(ranges),
    (entry) => actingIntentionsOf(entry, (source) => sources.has(foldCase(source))),
    (one) => names.some((name) => concerns(one, 'source', name)),
  );
  return { index: tablesIndex(state, configTable), value };
}

function* distinctEntries(
  ranges: readonly Iterable<{ readonly value: ConfigEntry }>[],
): Generator<ConfigEntry | typeof filteredOut> {
  const seen = new Set<string>();
  for (const range of ranges) {
    for (const { value } of range) {
      yield seen.has(value.name) ? filteredOut : value;
      seen.add(value.name);
    }
  }
}

function intentionsWithIds(
  state: State,
  ids: readonly string[],
  watch: WatchSet,
): QueryAnswer<readonly Intention[]> {
  const byId = treeOf(state, configTable, 'intentionId');
  const value = ids.flatMap((id) =>
    [...byId.entriesWatched(tableKey(id), watch)]
      .flatMap((entry) => intentionsOf(entry.value))
      .filter((one) => foldCase(one.id) === foldCase(id)),
  );
  return { index: tablesIndex(state, configTable), value: inOrder(value) };
}

/**
 * The intentions for some destinations and for `*`. It watches only their entries: every proxy waits
 * on such a read, and would otherwise wake at each change of any intention.
 */
export function intentionsTo(
  state: State,
  names: readonly string[],
  watch: WatchSet,
  intentionsIn: typeof intentionsOf = actingIntentionsOf,
): { readonly index: number; readonly value: readonly Intention[] } {
  const keys = new Set([...names, WILDCARD].map((name) => entryKey(INTENTIONS_KIND, name)));
  const entries = [...keys].flatMap(
    (key) => treeOf(state, configTable).getWatched(key, watch) ?? [],
  );
  // A proxy authorises its callers again when this index rises, which a region must cause, too.
  const regionsIndex = state.hooks.only(watchRegionsHook)?.(state, watch) ?? 0;
  const index = Math.max(tablesIndex(state, configTable), regionsIndex);
  return { index, value: inOrder(entries.flatMap((entry) => intentionsIn(entry))) };
}

/**
 * The stored intentions that the caller may see, by precedence. The request only saves work: the
 * answer may have further intentions.
 */
export const intentionList: ReadEndpoint<
  MatchRequest,
  readonly Intention[],
  Filtered<Intention>
> = {
  name: 'Intention.List',
  kind: 'read',
  readsGlobal: () => true,
  rule: listOf(
    ({ source, destination }, may) =>
      may(sourceRead(source)) || may(intentionDemand(destination, 'read')),
    ['intention'],
  ),
  request: matchCodec,
  response: intentionsCodec,
  read(state, { by, names }, watch) {
    if (by === 'id') return intentionsWithIds(state, names, watch);
    if (by === 'destination') return intentionsTo(state, names, watch, intentionsOf);
    return allIntentions(state, watch);
  },
};

/**
 * The intentions that apply to a service as source or as destination, including the intentions for
 * all services.
 */
export const intentionMatch: ReadEndpoint<
  MatchRequest,
  readonly Intention[],
  Filtered<Intention>
> = {
  name: 'Intention.Match',
  kind: 'read',
  readsGlobal: () => true,
  rule: demandAll(({ by, names }, state) =>
    names.flatMap((name) =>
      by === 'source'
        ? sourceRead(name)
        : entryDemands(state, { kind: INTENTIONS_KIND, name }, 'read'),
    ),
  ),
  request: matchCodec,
  response: intentionsCodec,
  read(state, { by, names }, watch) {
    return (by === 'source' ? intentionsFrom : intentionsTo)(state, names, watch);
  },
};

/** The rights on a service, also as the entry of its intentions spells its name. */
export function destinationDemands(
  state: State,
  destination: string,
  access: 'read' | 'write',
): readonly AclDemand[] {
  const known = treeOf(state, configTable).get(entryKey(INTENTIONS_KIND, destination));
  const names = [destination, known?.name ?? destination];
  return names.map((name) => ({ resource: 'service', name, access, ignoresRegions: true }));
}

/** The question whether one service may connect to another. */
export interface CheckRequest {
  readonly source: string;
  readonly destination: string;
  /** Whether the caller is the destination service, which is authorising an incoming connection. */
  readonly isAuthorization: boolean;
  /** For an authorisation: the datacenter in the caller's certificate, and that of the destination. */
  readonly datacenters?: readonly string[];
}

/**
 * The intention that decides whether a service may connect to another one, as a list with one item. The
 * list is empty if no intention applies; then the default of the configuration decides.
 */
export const intentionCheck: ReadEndpoint<CheckRequest, readonly Intention[]> = {
  name: 'Intention.Check',
  kind: 'read',
  readsGlobal: () => true,
  rule: demandAll(({ destination, isAuthorization }, state) =>
    destinationDemands(state, destination, isAuthorization ? 'write' : 'read'),
  ),
  request: messageCodec<CheckRequest>({
    source: text(1),
    destination: text(2),
    isAuthorization: flag(3),
    datacenters: maybe(texts(4)),
  }),
  response: intentionsCodec,
  read(state, { source, destination, datacenters: [from, own] = [] }, watch) {
    const { index, value } = intentionsTo(state, [destination], watch);
    const refusal =
      from && own && from !== own && residencyOf(state, own)?.callerRefusal(destination, from);
    if (refusal) return { index, value: [regionDenial({ source, destination }, refusal)] };
    const first = value.find((one) => concerns(one, 'source', source));
    return { index, value: first === undefined ? [] : [first] };
  },
};

/** A region's refusal in the form of an intention, so that agents of any release deny the caller. */
function regionDenial(
  ends: Pick<Intention, 'source' | 'destination'>,
  description: string,
): Intention {
  return {
    ...ends,
    ...storedPart(intentionFields, {}),
    action: 'deny',
    description,
    permissions: [],
    sourceType: 'consul',
    id: '',
    meta: {},
    createIndex: 0,
    modifyIndex: 0,
  };
}

const commandCodec: Codec<IntentionCommand> = entryCodec(setIntention, deleteIntention);

/** Creates, replaces or deletes one intention. */
export const intentionApply: GlobalWriteEndpoint<IntentionCommand, boolean> = {
  name: 'Intention.Apply',
  kind: 'write',
  rule: demandAll(({ destination: name }, state) =>
    entryDemands(state, { kind: INTENTIONS_KIND, name }, 'write'),
  ),
  request: commandCodec,
  response: outcomeCodec,
  command: (command, _facts, state) => tcpRefusal(command, state) ?? commandCodec.encode(command),
  answer: outcomeOf,
  global: {
    subjects: (command) => [{ type: 'change', key: keyOf(command) }],
    run: applyIntention,
    denialOf,
    mayRevoke,
    queueName: keyOf,
  },
};

const editCodec: Codec<IntentionEdit> = mappedCodec(
  messageCodec({
    command: passingBytes(1),
    condition: text(2) as Field<IntentionEdit['condition']>,
    expectedIndex: count(3),
    id: text(4),
    isMoved: flag(5),
  }),
  {
    toInner: (edit: IntentionEdit) => ({ ...edit, command: commandCodec.encode(edit.command) }),
    toOuter: (edit) => ({ ...edit, command: demand(commandCodec.decode(edit.command)) }),
  },
);

/**
 * Changes one intention under a condition. A caller's check-and-set of the destination's whole entry
 * would fail whenever another source changes, and could not pass a rollout as a denial.
 */
export const intentionEdit: GlobalWriteEndpoint<IntentionEdit, EditOutcome> = {
  name: 'Intention.Edit',
  kind: 'write',
  rule: demandAll(({ command }, state) =>
    entryDemands(state, { kind: INTENTIONS_KIND, name: command.destination }, 'write'),
  ),
  request: editCodec,
  response: textCodec as Codec<EditOutcome>,
  // Never logged: outside a federation, `intentionServer` proposes a check-and-set in its place.
  command: ({ command }, facts, state) => intentionApply.command(command, facts, state),
  answer(result) {
    const outcome = outcomeOf(result);
    if (typeof outcome !== 'boolean') return outcome;
    return outcome ? 'done' : 'unchanged';
  },
  global: {
    subjects: ({ command }) => [{ type: 'change', key: keyOf(command) }],
    run(transaction, edit) {
      const entries = transaction.table(configTable);
      const edited = editedEntry(entries.get(keyOf(edit.command)), edit);
      if (edited === 'unchanged' || edited === 'duplicate') return edited;
      if (edited === 'deleted') entries.delete(keyOf(edit.command));
      else putEntry(transaction, edited);
      return 'done';
    },
    isMet: (outcome) => outcome === 'done',
    // An index of 0 says that the intention is missing, and nothing about the entry.
    mapIndexes: (edit, map) =>
      edit.expectedIndex === 0
        ? edit
        : { ...edit, expectedIndex: map(keyOf(edit.command), edit.expectedIndex) },
    denialOf: ({ command, isMoved }) => (isMoved ? undefined : denialOf(command)),
    mayRevoke: ({ command, isMoved }) => isMoved || mayRevoke(command),
    withoutStagedCondition(edit, shown) {
      const key = keyOf(edit.command);
      if (edit.condition !== 'index' || denialOf(edit.command) === undefined) return edit;
      if (treeOf(shown, stagedTable).get(key) === undefined) return edit;
      const isMet = editedEntry(treeOf(shown, configTable).get(key), edit) !== 'unchanged';
      return isMet ? { ...edit, condition: 'none', expectedIndex: 0 } : edit;
    },
    queueName: ({ command }) => keyOf(command),
  },
};

function keyOf({ destination }: IntentionCommand): string {
  return entryKey(INTENTIONS_KIND, destination);
}

/** Every change but a plain allow can deny a call: also a deletion, and a list of permissions. */
function mayRevoke(command: IntentionCommand): boolean {
  return command.type !== 'intention-set' || definitionOf(command).action !== 'allow';
}

function denialOf(
  command: IntentionCommand,
): ((transaction: StateTransaction) => void) | undefined {
  if (command.type !== 'intention-set') return undefined;
  const { action, permissions } = definitionOf(command);
  if (action !== 'deny' || permissions.length > 0) return undefined;
  return (transaction) => applyIntention(transaction, command);
}
