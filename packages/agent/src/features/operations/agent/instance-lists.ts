import { equalitiesOf } from '../../../kit/filter/filter-equalities.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, asMap, jsonList } from '../../../kit/http/api-response.js';
import { forgoRest } from '../../../request/long-answer.js';
import type {
  AgentlessCaller,
  InstanceParts,
} from '../../data/agentless/agent/agentless-caller.js';
import type { ListedInstance, Selection } from '../../data/agentless/list.js';
import type { RouteContext } from '../../route-context.js';
import { listOwn, type OwnThings } from './local-rights.js';

/** A list of up to this many parts is held in memory, and sorted. That is about a thousand instances. */
const SORTED_PART_COUNT_MAX = 14;

/** A list of `/v1/agent/` that is made of instances without an agent. */
export interface InstanceList<Thing, View> extends Omit<OwnThings<Thing, View>, 'things'> {
  readonly caller: AgentlessCaller;
  /** The fields of the filter that an index can answer, the most selective one first. */
  readonly indexed: Readonly<Record<string, Selection['by']>>;
  /** The entries of an instance. Of several with one id, that of the caller's own instance is shown. */
  readonly entriesOf: (
    instance: ListedInstance,
  ) => readonly (readonly [id: string, thing: Thing])[];
}

/**
 * Like `listOwn`, for a caller without an agent. A long list is sent part by part and unsorted, so that
 * a request holds only the ids of the fleet in memory.
 */
export async function listInstances<Thing, View>(
  context: RouteContext,
  request: ApiRequest,
  list: InstanceList<Thing, View>,
): Promise<ApiResponse<Readonly<Record<string, View>>>> {
  const { caller, entriesOf, viewOf, filter } = list;
  const { value: first, rest } = await withFirstParts(
    await caller.listInParts(selectionOf(request, list.indexed)),
  );
  if (rest === undefined) {
    return await listOwn(context, request, { things: new Map(first.flatMap(entriesOf)), ...list });
  }
  const own = await caller.list({ by: 'own', value: '' }).catch(async (error: unknown) => {
    await forgoRest({ rest });
    throw error;
  });
  const ids = new Set<string>();
  const viewsOf = (part: readonly ListedInstance[]): (readonly [string, View])[] =>
    part.flatMap(entriesOf).flatMap(([id, thing]) => {
      if (ids.has(id)) return [];
      ids.add(id);
      const view = viewOf(thing);
      return !filter.isActive || filter.matches(view) ? [[id, view] as const] : [];
    });
  const further = async function* (): AsyncGenerator<readonly (readonly [string, View])[]> {
    for await (const part of rest) yield viewsOf(part);
  };
  return asMap(jsonList(viewsOf([...own, ...first]), (entry) => entry, further()));
}

/** Moves parts from `rest` into `value`. `rest` is absent if the list is short enough to be sorted. */
async function withFirstParts({ value, rest }: InstanceParts): Promise<InstanceParts> {
  if (rest === undefined) return { value };
  const parts = rest[Symbol.asyncIterator]();
  const instances = [...value];
  for (let count = 1; count <= SORTED_PART_COUNT_MAX; count += 1) {
    const part = await parts.next();
    if (part.done === true) return { value: instances };
    instances.push(...part.value);
  }
  return { value: instances, rest: { [Symbol.asyncIterator]: () => parts } };
}

/** Leaves out the instances that the request's valid filter cannot match. */
function selectionOf(
  request: ApiRequest,
  indexed: Readonly<Record<string, Selection['by']>>,
): Selection {
  const equalities = equalitiesOf(request.text('filter'));
  for (const [field, by] of Object.entries(indexed)) {
    const value = equalities.get(field);
    if (value !== undefined) return { by, value };
  }
  return { by: 'all', value: '' };
}
