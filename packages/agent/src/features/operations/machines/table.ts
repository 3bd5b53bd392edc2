import { tableKey, toByteString } from '../../../store/byte-string.js';
import type { Indexed } from '../../../store/indexed.js';
import { count, flag, many, messageCodec, text } from '../../../store/message.js';
import { type State, treeOf } from '../../../store/state.js';
import { defineTable, type Table } from '../../../store/table.js';

/** The holder of a node name. Only an enrolled machine has an id, an address and a token. */
export interface Machine extends Indexed {
  readonly name: string;
  /** `enrolled`; or `revoked` or `server`, under which names no machine can enrol. */
  readonly kind: string;
  /** In lower case. */
  readonly nodeId: string;
  /** The address that the machine has stated with its token. Gossip must agree with it. */
  readonly address: string;
  readonly accessorId: string;
  /** When it was enrolled or revoked, or first seen as a server. */
  readonly sinceMs: number;
  /** When the leader asked the machine for a sign of life; 0: no such question is open. */
  readonly askedAtMs: number;
  /** When the machine last answered that question; 0: never. */
  readonly answeredAtMs: number;
}

/** Machines by name, by the accessor of their token, and by node id. */
export const machineTable: Table<Machine, 'accessor' | 'id'> = defineTable({
  name: 'machines',
  number: 120,
  record: messageCodec<Machine>({
    name: text(1),
    kind: text(2),
    nodeId: text(3),
    address: text(4),
    accessorId: text(5),
    sinceMs: count(6),
    askedAtMs: count(7),
    answeredAtMs: count(8),
    createIndex: count(14),
    modifyIndex: count(15),
  }),
  key: ({ name }) => tableKey(name),
  keys: {
    accessor: ({ accessorId }) => (accessorId === '' ? undefined : tableKey(accessorId)),
    id: ({ nodeId }) => (nodeId === '' ? undefined : tableKey(nodeId)),
  },
});

/** The facts about enrolment that all machines of a datacenter have in common. */
export interface EnrolmentRecord {
  /**
   * A random id that the certificates of machines repeat. A datacenter that lost its data draws
   * another, and so can tell a machine that it has forgotten from one that it has removed.
   */
  readonly generation: string;
  readonly datacenter: string;
  /** The SHA-256 of the secret that replaces the one in the servers' files; empty: theirs counts. */
  readonly secretHash: string;
  /** Whether the secret was replaced in this generation. That also ends earlier certificates. */
  readonly isReplacedHere: boolean;
  /** Replaced secrets that an operator has kept valid for a time. Some may have ended. */
  readonly formerSecrets: readonly FormerSecret[];
}

export interface FormerSecret {
  /** Its SHA-256. */
  readonly hash: string;
  readonly untilMs: number;
}

/** Has one row, under the empty key, once a leader has had a security file of format 2. */
export const enrolmentTable: Table<EnrolmentRecord> = defineTable({
  name: 'enrolment',
  number: 121,
  record: messageCodec<EnrolmentRecord>({
    generation: text(1),
    datacenter: text(2),
    secretHash: text(3),
    isReplacedHere: flag(4),
    formerSecrets: many(5, messageCodec<FormerSecret>({ hash: text(1), untilMs: count(2) })),
  }),
  key: () => '',
  keys: {},
});

/** An operator's decision whether machines may register a service. It overrides the servers' files. */
export interface ServiceListing {
  readonly name: string;
  readonly isListed: boolean;
}

/** Listings by the exact name, since rights on services respect letter case. */
export const listingTable: Table<ServiceListing> = defineTable({
  name: 'machineServices',
  number: 122,
  record: messageCodec<ServiceListing>({ name: text(1), isListed: flag(2) }),
  key: ({ name }) => toByteString(name),
  keys: {},
});

export function machineNamed(state: State, name: string): Machine | undefined {
  return treeOf(state, machineTable).get(tableKey(name));
}

export function machineWithToken(state: State, accessorId: string): Machine | undefined {
  return treeOf(state, machineTable, 'accessor').get(tableKey(accessorId));
}

export function machineWithId(state: State, nodeId: string): Machine | undefined {
  return treeOf(state, machineTable, 'id').get(tableKey(nodeId));
}

export function enrolmentOf(state: State): EnrolmentRecord | undefined {
  return treeOf(state, enrolmentTable).get('');
}
