import { tableKey } from '../../../store/byte-string.js';
import { type Codec, isMalformed } from '../../../store/codec.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import type { Indexed } from '../../../store/indexed.js';
import { count, flag, messageCodec, nested, text, texts } from '../../../store/message.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { isSame } from '../../../store/structural-equality.js';
import type { AreaTrust } from './table.js';
import { type Area, areaTable } from './table.js';

/** The fields of a new area. */
export interface AreaDefinition {
  readonly id: string;
  /** The datacenter the area is created in. */
  readonly datacenter: string;
  readonly peerDatacenter: string;
  readonly retryJoin: readonly string[];
  readonly useTls: boolean;
  readonly relayTo?: readonly string[] | undefined;
  /**
   * If true, `useTls` is ignored, and TLS is used if the servers have certificates. Set only in
   * requests, never in the log.
   */
  readonly isTlsByDefault?: boolean;
}

/** A change to the network areas. */
export type AreaCommand = Tagged<
  | typeof createArea
  | typeof createAreaWithTrust
  | typeof changeAreaWithTrust
  | typeof updateArea
  | typeof changeArea
  | typeof deleteArea
>;

/** The common form of all area commands in the log: an operation number and one message. */
interface AreaBody {
  readonly operation: number;
  readonly area: Area;
  readonly datacenter: string;
  readonly isTlsByDefault: boolean;
}
const NUMBER = 13;
const areaBody: Codec<AreaBody> = messageCodec({
  operation: count(1),
  area: nested(2, areaTable.record),
  datacenter: text(3),
  isTlsByDefault: flag(4),
});

function bodyOf<Input extends Partial<AreaDefinition>>(
  operation: number,
  inputOf: (definition: AreaDefinition & AreaTrust) => Input,
): Codec<Input> {
  const empty = { id: '', peerDatacenter: '', retryJoin: [], useTls: false };
  return {
    encode({ datacenter = '', isTlsByDefault = false, ...given }) {
      const area = { ...empty, ...given, createIndex: 0, modifyIndex: 0 };
      return areaBody.encode({ operation, area, datacenter, isTlsByDefault });
    },
    decode(bytes) {
      const body = areaBody.decode(bytes);
      if (isMalformed(body)) return body;
      const { area, datacenter, isTlsByDefault } = body;
      return inputOf({ ...area, datacenter, ...(isTlsByDefault ? { isTlsByDefault } : {}) });
    },
  };
}

/** Returns `{ relayTo }` for spreading into an area, or an empty object if the list is empty. */
function relaysOf({ relayTo = [] }: Pick<Area, 'relayTo'>): Pick<Area, 'relayTo'> {
  return relayTo.length === 0 ? {} : { relayTo };
}

/** The log format that an area needs: 3 if it has a relay policy, and else `otherwise`. */
function formatOf({ relayTo = [] }: Pick<Area, 'relayTo'>, otherwise: number): number {
  return relayTo.length === 0 ? otherwise : 3;
}

/** Returns the settings of trust that are on, for spreading into an area. */
function trustOf({ isTenant, hasTokenInOverviews }: AreaTrust): AreaTrust {
  return {
    ...(isTenant === true ? { isTenant } : {}),
    ...(hasTokenInOverviews === true ? { hasTokenInOverviews } : {}),
  };
}

function definitionOf(definition: AreaDefinition): AreaDefinition {
  const { id, datacenter, peerDatacenter, retryJoin, useTls, isTlsByDefault } = definition;
  return {
    id,
    datacenter,
    peerDatacenter,
    retryJoin,
    useTls,
    ...relaysOf(definition),
    ...(isTlsByDefault === undefined ? {} : { isTlsByDefault }),
  };
}

/** Refuses the settings that would give a tenant more than a tenant gets. */
function tenantProblem(area: Omit<Area, keyof Indexed>): CommandFailure | undefined {
  if (area.isTenant !== true) return undefined;
  const refuse = (why: string): CommandFailure =>
    commandFailure('AREA_INVALID', `The area of the tenant "${area.peerDatacenter}" ${why}`);
  if (!area.useTls) return refuse('needs UseTLS: only a certificate tells a tenant from others');
  if (area.relayTo !== undefined) {
    return refuse('cannot have RelayTo: a tenant reaches no datacenter but this one');
  }
  if (area.hasTokenInOverviews !== true) return undefined;
  return refuse('cannot have TokenInOverviews: a tenant gets only tokens of requests that name it');
}

function addArea(
  transaction: StateTransaction,
  definition: AreaDefinition & AreaTrust,
): CommandFailure | undefined {
  const { id, datacenter, peerDatacenter, retryJoin, useTls } = definition;
  if (id === '') return commandFailure('AREA_INVALID', 'Must provide area ID');
  if (peerDatacenter === '') {
    return commandFailure('AREA_INVALID', 'Must provide peer datacenter');
  }
  if (tableKey(peerDatacenter) === tableKey(datacenter)) {
    const text = `Cannot create an area with own datacenter "${datacenter}"`;
    return commandFailure('AREA_INVALID', text);
  }
  const areas = transaction.table(areaTable);
  const other = areas.find('peer', tableKey(peerDatacenter));
  if (other !== undefined) {
    const text = `Area "${other.id}" already exists with peer datacenter "${peerDatacenter}"`;
    return commandFailure('AREA_CONFLICT', text);
  }
  if (areas.get(tableKey(id)) !== undefined) {
    return commandFailure('AREA_CONFLICT', `Area "${id}" already exists`);
  }
  const optional = { ...relaysOf(definition), ...trustOf(definition) };
  const area = { id, peerDatacenter, retryJoin, useTls, ...optional };
  const problem = tenantProblem(area);
  if (problem !== undefined) return problem;
  areas.put({ ...area, createIndex: transaction.index, modifyIndex: transaction.index });
  return undefined;
}

function editArea(
  transaction: StateTransaction,
  id: string,
  edit: (existing: Area) => Area,
): CommandFailure | undefined {
  const areas = transaction.table(areaTable);
  const existing = areas.get(tableKey(id));
  if (existing === undefined) return areaMissing(id);
  const changed = edit(existing);
  if (isSame(changed, existing)) return undefined;
  const problem = tenantProblem(changed);
  if (problem !== undefined) return problem;
  areas.put({ ...changed, modifyIndex: transaction.index });
  return undefined;
}

/** Creates an area. Each peer datacenter can have one area at most. */
export const createArea: Command<'area-create', AreaDefinition> = defineCommand({
  type: 'area-create',
  number: NUMBER,
  operation: 1,
  format: (input) => formatOf(input, 1),
  body: bodyOf(1, definitionOf),
  reduce: addArea,
});

/** Creates an area with settings of trust, which logs before format 6 do not have. */
export const createAreaWithTrust: Command<'area-create-with-trust', AreaDefinition & AreaTrust> =
  defineCommand({
    type: 'area-create-with-trust',
    number: NUMBER,
    operation: 5,
    format: () => 6,
    body: bodyOf(5, (definition) => ({ ...definitionOf(definition), ...trustOf(definition) })),
    reduce: addArea,
  });

/** Changes only an area's use of TLS. Every release can read this command. */
export const updateArea: Command<'area-update', Pick<Area, 'id' | 'useTls'>> = defineCommand({
  type: 'area-update',
  number: NUMBER,
  operation: 2,
  growth: 'reserve',
  format: () => 1,
  body: bodyOf(2, ({ id, useTls }) => ({ id, useTls })),
  reduce: (transaction, { id, useTls }) =>
    editArea(transaction, id, (existing) => ({ ...existing, useTls })),
});

type AreaChange = Pick<Area, 'id' | 'useTls' | 'retryJoin' | 'relayTo'>;

function changeOf(area: AreaChange): AreaChange {
  const { id, useTls, retryJoin } = area;
  return { id, useTls, retryJoin, ...relaysOf(area) };
}

function withChange({ relayTo: _, ...kept }: Area, change: AreaChange): Area {
  return { ...kept, useTls: change.useTls, retryJoin: change.retryJoin, ...relaysOf(change) };
}

/** Replaces an area's `useTls`, `retryJoin` and `relayTo`. */
export const changeArea: Command<'area-change', AreaChange> = defineCommand({
  type: 'area-change',
  number: NUMBER,
  operation: 4,
  growth: 'reserve',
  format: (input) => formatOf(input, 2),
  body: bodyOf(4, changeOf),
  reduce: (transaction, change) =>
    editArea(transaction, change.id, (existing) => withChange(existing, change)),
});

/** Like {@link changeArea}, and replaces the settings of trust. No other command changes them. */
export const changeAreaWithTrust: Command<'area-change-with-trust', AreaChange & AreaTrust> =
  defineCommand({
    type: 'area-change-with-trust',
    number: NUMBER,
    operation: 6,
    growth: 'reserve',
    format: () => 6,
    body: bodyOf(6, (area) => ({ ...changeOf(area), ...trustOf(area) })),
    reduce: (transaction, change) =>
      editArea(transaction, change.id, ({ isTenant, hasTokenInOverviews, ...kept }) => ({
        ...withChange(kept, change),
        ...trustOf(change),
      })),
  });

/** Deletes an area. */
export const deleteArea: Command<'area-delete', Pick<Area, 'id'>> = defineCommand({
  type: 'area-delete',
  number: NUMBER,
  operation: 3,
  growth: 'none',
  format: () => 1,
  body: bodyOf(3, ({ id }) => ({ id })),
  reduce: (transaction, { id }) =>
    transaction.table(areaTable).delete(tableKey(id)) ? undefined : areaMissing(id),
});

/** Replaces an area's `lastSeenAt`. The area's index stays. */
export const noteAreaAddresses: Command<
  'area-note-addresses',
  { readonly id: string; readonly addresses: readonly string[] }
> = defineCommand({
  type: 'area-note-addresses',
  number: 140,
  growth: 'reserve',
  format: () => 1,
  isIgnorable: true,
  body: messageCodec({ id: text(1), addresses: texts(2) }),
  reduce(transaction, { id, addresses }) {
    const areas = transaction.table(areaTable);
    const existing = areas.get(tableKey(id));
    if (existing === undefined) return undefined;
    const { lastSeenAt: _, ...area } = existing;
    areas.put(addresses.length === 0 ? area : { ...area, lastSeenAt: addresses });
    return undefined;
  },
});

function areaMissing(id: string): ReturnType<typeof commandFailure> {
  return commandFailure('AREA_MISSING', `No area found with ID "${id}"`);
}
