import { demandAll, listOf } from '../../../kit/access-rules.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { type Filtered, filteredOut, filterMap } from '../../../store/filtered.js';
import { type Field, listCodec, many, messageCodec, nested, text } from '../../../store/message.js';
import { type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { WatchSet } from '../../../store/watch-set.js';
import type { CheckDefinition, ServiceDefinition } from '../catalog/model.js';
import { checkCodec } from '../catalog/records.js';
import { nodeOf } from './addresses.js';
import type { FromCaller } from './endpoints.js';
import { findInstance, serviceInMaintenance } from './holders.js';
import { shownChecks } from './listing.js';
import type { Instance } from './model.js';
import { serviceDefinitionCodec } from './records.js';
import { instanceTable } from './table.js';

/** An instance as answers show it. It lacks the definitions of its checks, which may hold secrets. */
export interface ListedInstance {
  readonly service: ServiceDefinition;
  readonly checks: readonly CheckDefinition[];
}

/** Narrows a list to the instances with one service id, service name or check id, in any letter case. */
export interface Selection {
  readonly by: 'all' | 'id' | 'name' | 'check';
  readonly value: string;
}

type ListEndpoint<Request> = ReadEndpoint<
  Request,
  readonly ListedInstance[],
  Filtered<ListedInstance>
>;

const listedCodec = listCodec(
  messageCodec<ListedInstance>({
    service: nested(1, serviceDefinitionCodec),
    checks: many(2, checkCodec as Codec<CheckDefinition>),
  }),
);

/** The caller's bound instances, and all unbound ones. Hidden ones are left out. */
export const agentlessList: ListEndpoint<FromCaller & Selection> = {
  name: 'Agentless.List',
  kind: 'read',
  rule: listOf(({ service }: ListedInstance, may) =>
    may({ resource: 'service', name: service.service, access: 'read' }),
  ),
  request: messageCodec({
    caller: text(1),
    by: text(2) as Field<Selection['by']>,
    value: text(3),
  }),
  response: listedCodec,
  read(state, request, watch) {
    watch.addPrefix(instanceTable.name, '');
    const value = filterMap(selected(state, request), listed);
    return { index: tablesIndex(state, instanceTable), value };
  },
};

/** The instance that a caller means by an id, if it is listed. Unlike a list, it refuses a caller without the permission. */
export const agentlessGet: ListEndpoint<FromCaller & { readonly id: string }> = {
  name: 'Agentless.Get',
  kind: 'read',
  rule: demandAll(({ id, caller }, state) =>
    found(state, id, caller).map(({ service }) => ({
      resource: 'service',
      name: service.service,
      access: 'read',
    })),
  ),
  request: messageCodec({ caller: text(1), id: text(2) }),
  response: listedCodec,
  read: (state, { id, caller }, watch) => ({
    index: tablesIndex(state, instanceTable),
    value: filterMap(found(state, id, caller, watch), listed),
  }),
};

function found(state: State, id: string, caller: string, watch?: WatchSet): readonly Instance[] {
  const instance = findInstance(state, id, caller, watch);
  return instance === undefined || instance.hidden !== undefined ? [] : [instance];
}

function* selected(state: State, request: FromCaller & Selection): Filtered<Instance> {
  const { caller, by, value } = request;
  const id = by === 'check' ? serviceInMaintenance(value) : by === 'id' ? value : undefined;
  if (id !== undefined) {
    yield* found(state, id, caller);
    return;
  }
  const index = by === 'name' ? 'unboundName' : by === 'check' ? 'unboundCheck' : 'unboundId';
  const prefix = by === 'all' ? '' : tableKey(value);
  const node = nodeOf(caller);
  for (const { value: other } of treeOf(state, instanceTable, index).entries(prefix)) {
    yield other.node === node ? filteredOut : other;
  }
  // The caller's own come last, so that they win where an answer has room for one check of an id.
  const own =
    by === 'check'
      ? treeOf(state, instanceTable, 'check').entries(tableKey(value, node))
      : treeOf(state, instanceTable).entries(tableKey(node));
  for (const { value: instance } of own) {
    yield by !== 'name' || tableKey(instance.service.service) === prefix ? instance : filteredOut;
  }
}

function listed(instance: Instance): ListedInstance | typeof filteredOut {
  if (instance.hidden !== undefined) return filteredOut;
  return { service: instance.service, checks: shownChecks(instance) };
}
