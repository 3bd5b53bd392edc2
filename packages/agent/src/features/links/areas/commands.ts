import { tableKey } from '../../../store/byte-string.js';
import { type Codec, isMalformed } from '../../../store/codec.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import { commandFailure } from '../../../store/command-failure.js';
import { count, flag, messageCodec, nested, text } from '../../../store/message.js';
import { isSame } from '../../../store/structural-equality.js';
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
  typeof createArea | typeof updateArea | typeof changeArea | typeof deleteArea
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
  inputOf: (definition: AreaDefinition) => Input,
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

/**
 * The log format that an area needs: 3 if it has a relay policy, which older releases would drop,
 * and else `otherwise`.
 */
function formatOf({ relayTo = [] }: Pick<Area, 'relayTo'>, otherwise: number): number {
  return relayTo.length === 0 ? otherwise : 3;
}

/** Creates an area. Each peer datacenter can have one area at most. */
export const createArea: Command<'area-create', AreaDefinition> = defineCommand({
  type: 'area-create',
  number: NUMBER,
  operation: 1,
  format: (input) => formatOf(input, 1),
  body: bodyOf(1, (definition) => {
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
  }),
  reduce(transaction, definition) {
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
    const { index } = transaction;
    const indexes = { createIndex: index, modifyIndex: index };
    areas.put({ id, peerDatacenter, retryJoin, useTls, ...relaysOf(definition), ...indexes });
    return undefined;
  },
});

/** Changes only an area's use of TLS. Every release can read this command. */
export const updateArea: Command<'area-update', Pick<Area, 'id' | 'useTls'>> = defineCommand({
  type: 'area-update',
  number: NUMBER,
  operation: 2,
  growth: 'reserve',
  format: () => 1,
  body: bodyOf(2, ({ id, useTls }) => ({ id, useTls })),
  reduce(transaction, { id, useTls }) {
    const areas = transaction.table(areaTable);
    const existing = areas.get(tableKey(id));
    if (existing === undefined) return areaMissing(id);
    if (existing.useTls === useTls) return undefined;
    areas.put({ ...existing, useTls, modifyIndex: transaction.index });
    return undefined;
  },
});

/** Replaces an area's `useTls`, `retryJoin` and `relayTo`. */
export const changeArea: Command<
  'area-change',
  Pick<Area, 'id' | 'useTls' | 'retryJoin' | 'relayTo'>
> = defineCommand({
  type: 'area-change',
  number: NUMBER,
  operation: 4,
  growth: 'reserve',
  // This operation needs at least log format 2: a server of the first release does not know it, and
  // would stop on reading it.
  format: (input) => formatOf(input, 2),
  body: bodyOf(4, (area) => {
    const { id, useTls, retryJoin } = area;
    return { id, useTls, retryJoin, ...relaysOf(area) };
  }),
  reduce(transaction, { id, useTls, retryJoin, ...given }) {
    const areas = transaction.table(areaTable);
    const existing = areas.get(tableKey(id));
    if (existing === undefined) return areaMissing(id);
    const { relayTo: _, ...kept } = existing;
    const changed = { ...kept, useTls, retryJoin, ...relaysOf(given) };
    if (isSame(changed, existing)) return undefined;
    areas.put({ ...changed, modifyIndex: transaction.index });
    return undefined;
  },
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

function areaMissing(id: string): ReturnType<typeof commandFailure> {
  return commandFailure('AREA_MISSING', `No area found with ID "${id}"`);
}
