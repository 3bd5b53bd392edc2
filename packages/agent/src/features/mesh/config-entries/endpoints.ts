import { demandAll } from '../../../kit/access-rules.js';
import { outcomeCodec } from '../../../kit/plain-codecs.js';
import { writeEndpoint } from '../../../kit/write-endpoint.js';
import type { AccessRule, AclDemand } from '../../../request/access-rule.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import type { Codec } from '../../../store/codec.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import type { Filtered } from '../../../store/filtered.js';
import { flag, listCodec, maybe, messageCodec, text } from '../../../store/message.js';
import { listValue, listValues } from '../../../store/read-table.js';
import { type State, treeOf } from '../../../store/state.js';
import type { GlobalRule, GlobalWriteEndpoint } from '../../global-rule.js';
import {
  applyChange,
  applyRemoval,
  type Condition,
  deleteEntry,
  type EntryChange,
  type EntryRemoval,
  setEntry,
} from './commands.js';
import { destinationDemands } from './destination-demands.js';
import { kindNamed } from './kinds.js';
import { protocolProblem } from './protocol-problem.js';
import { canonicalContent, entryProblem, kindProblem } from './read-entry.js';
import { entriesIn, removalProblem, routingProblem } from './routing-problem.js';
import { type ConfigEntry, configTable, entryKey } from './table.js';

/** The request for one entry or for all entries of a kind. */
export interface EntryQuery {
  readonly kind: string;
  /** Ignored when all entries of a kind are listed. */
  readonly name: string;
  /**
   * Whether a caller will be told that a missing entry does not exist. The agent's own lookups, such as
   * those of DNS, do without the entry while the datacenter lacks global data.
   */
  readonly isForCaller?: boolean | undefined;
}

const queryCodec: Codec<EntryQuery> = messageCodec<EntryQuery>({
  kind: text(1),
  name: text(2),
  isForCaller: maybe(flag(3)),
});
const entriesCodec: Codec<readonly ConfigEntry[]> = listCodec(configTable.record);

/**
 * The rights on an entry, both under the requested name and under its stored name. Entries are
 * found regardless of letter case, but access rules apply to the exact name.
 */
export function entryDemands(
  state: State,
  asked: EntryQuery,
  access: 'read' | 'write',
): readonly AclDemand[] {
  const known = treeOf(state, configTable).get(entryKey(asked.kind, asked.name));
  return [asked, known ?? asked].flatMap(({ kind, name }) => kindNamed(kind)?.[access](name) ?? []);
}

/** One entry, as a list of one or none. */
export const configGet: ReadEndpoint<EntryQuery, readonly ConfigEntry[]> = {
  name: 'ConfigEntry.Get',
  kind: 'read',
  globalRead: ({ isForCaller }) => (isForCaller === true ? 'item' : undefined),
  readsGlobal: () => true,
  rule: demandAll((query, state) => entryDemands(state, query, 'read')),
  request: queryCodec,
  response: entriesCodec,
  read: (state, { kind, name }, watch) =>
    listValue(state, configTable, entryKey(kind, name), watch),
};

const visible: AccessRule<unknown, readonly ConfigEntry[]> = {
  authorise: () => undefined,
  show(entries, may) {
    const value = entries.filter(({ kind, name }) => kindNamed(kind)?.read(name).every(may));
    return { value, isTrimmed: value.length < entries.length };
  },
};

/** All entries of a kind, by name. */
export const configList: ReadEndpoint<EntryQuery, readonly ConfigEntry[], Filtered<ConfigEntry>> = {
  name: 'ConfigEntry.List',
  kind: 'read',
  // Gateways follow the resolvers, and the global data may have to come through a gateway.
  globalRead: ({ kind }) => (kind === 'service-resolver' ? undefined : 'list'),
  readsGlobal: () => true,
  rule: visible,
  request: queryCodec,
  response: entriesCodec,
  read: (state, { kind }, watch) => listValues(state, configTable, watch, entryKey(kind)),
};

export function refusalOf(problem: string | undefined): CommandFailure | undefined {
  return problem === undefined ? undefined : commandFailure('ENTRY_INVALID', problem);
}

const applyEntry = writeEndpoint(setEntry, {
  name: 'ConfigEntry.Apply',
  rule: demandAll((change, state) => [
    ...entryDemands(state, change.entry, 'write'),
    ...destinationDemands(change.entry),
  ]),
  response: outcomeCodec,
});

/** Converts the field names of a received entry to the spelling in which they are stored. */
function spelled({ entry, ...condition }: EntryChange): EntryChange {
  return {
    entry: { ...entry, content: canonicalContent(entry.kind, entry.content) },
    ...condition,
  };
}

/** Creates or replaces an entry; answers whether the condition was met. */
export const configApply: GlobalWriteEndpoint<EntryChange, boolean> = {
  ...applyEntry,
  command(change, facts, state) {
    const written = spelled(change);
    const { kind, name } = written.entry;
    const present = state && treeOf(state, configTable).get(entryKey(kind, name));
    return (
      entryProblem(written.entry, present) ??
      refusalOf(state && routingProblem(written.entry, entriesIn(state))) ??
      refusalOf(state && protocolProblem(written.entry, state)) ??
      applyEntry.command(written, facts, state)
    );
  },
  global: entryRule(
    ({ entry }) => entryKey(entry.kind, entry.name),
    (transaction, change) => applyChange(transaction, spelled(change)),
  ),
};

const removeEntry = writeEndpoint(deleteEntry, {
  name: 'ConfigEntry.Delete',
  rule: demandAll((removal, state) => entryDemands(state, removal, 'write')),
  response: outcomeCodec,
  check: ({ kind }) => kindProblem(kind),
});

/** Deletes an entry; answers whether the condition was met. */
export const configDelete: GlobalWriteEndpoint<EntryRemoval, boolean> = {
  ...removeEntry,
  command: (removal, facts, state) =>
    refusalOf(state && removalProblem(removal.kind, removal.name, entriesIn(state))) ??
    refusalOf(state && protocolProblem(removal, state)) ??
    removeEntry.command(removal, facts, state),
  global: entryRule(({ kind, name }) => entryKey(kind, name), applyRemoval),
};

/** The global rule of an endpoint that changes one entry. */
export function entryRule<Request extends Condition>(
  keyOf: (request: Request) => string,
  run: GlobalRule<Request, boolean>['run'],
): GlobalRule<Request, boolean> {
  return {
    subjects: (request) => [{ type: 'change', key: keyOf(request) }],
    run,
    mayRevoke: (request) => keyOf(request).startsWith(entryKey('service-intentions')),
    isMet: (isMet) => isMet,
    mapIndexes: (request, map) => ({
      ...request,
      expectedIndex: map(keyOf(request), request.expectedIndex),
    }),
  };
}
