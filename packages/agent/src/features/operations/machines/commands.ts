import { tableKey } from '../../../store/byte-string.js';
import { type Command, defineCommand } from '../../../store/command.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { count, flag, many, messageCodec, text, texts } from '../../../store/message.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { emptyToken } from '../../access/acl/built-in.js';
import { localTokenKey, tokenTable } from '../../access/acl/table.js';
import { deleteNode } from '../../data/catalog/nodes.js';
import { guardFailure } from '../../data/catalog/register.js';
import { enrolmentTable, listingTable, type Machine, machineTable } from './table.js';

/** The log format of the commands about machines. */
export const MACHINES_FORMAT = 6;

/** The log format of a former enrolment secret that stays valid. */
const FORMER_SECRET_FORMAT = 7;

const format = (): number => MACHINES_FORMAT;

/** A name, with the `modifyIndex` of its record on which the leader decided; 0: there was none. */
export interface SeenName {
  readonly name: string;
  readonly seenIndex: number;
}

export interface NewMachine extends SeenName {
  readonly nodeId: string;
  readonly address: string;
  readonly datacenter: string;
  readonly accessorId: string;
  readonly secretId: string;
  readonly nowMs: number;
}

/** Records a machine and creates its token. A former token of the name ends; the node stays. */
export const enrolMachine: Command<'machine-enrol', NewMachine> = defineCommand({
  type: 'machine-enrol',
  number: 120,
  growth: 'reserve',
  format,
  body: messageCodec<NewMachine>({
    name: text(1),
    seenIndex: count(2),
    nodeId: text(3),
    address: text(4),
    datacenter: text(5),
    accessorId: text(6),
    secretId: text(7),
    nowMs: count(8),
  }),
  reduce(transaction, machine) {
    const { name, nodeId, address, datacenter, accessorId, secretId, nowMs } = machine;
    const rival = transaction.table(machineTable).find('id', tableKey(nodeId));
    const isRivalled = rival !== undefined && tableKey(rival.name) !== tableKey(name);
    if (isRivalled || hasChanged(transaction, machine)) return changed(name);
    // The token of a machine may deregister whatever is on its node.
    const reserved = guardFailure(transaction, name);
    if (reserved !== undefined) return reserved;
    replace(transaction, { name, kind: 'enrolled', nodeId, address, accessorId, sinceMs: nowMs });
    transaction.table(tokenTable).put({
      ...emptyToken,
      accessorId,
      secretId,
      description: `Token of the machine ${name}`,
      nodeIdentities: [{ nodeName: name, datacenter }],
      isLocal: true,
      createTimeMs: nowMs,
      createIndex: transaction.index,
      modifyIndex: transaction.index,
    });
    return undefined;
  },
});

/** Frees a name: removes its record, its token, and its node with all that is on it. */
export const releaseName: Command<'machine-release', SeenName> = defineCommand({
  type: 'machine-release',
  number: 121,
  growth: 'none',
  format,
  body: messageCodec<SeenName>({ name: text(1), seenIndex: count(2) }),
  reduce(transaction, seen) {
    if (hasChanged(transaction, seen)) return changed(seen.name);
    remove(transaction, seen.name);
    deleteNode(transaction, seen.name);
    return undefined;
  },
});

export interface Questions {
  readonly machines: readonly SeenName[];
  readonly nowMs: number;
}

/** Asks machines for a sign of life. Each watches its own record, and so learns of the question. */
export const askMachines: Command<'machine-ask', Questions> = defineCommand({
  type: 'machine-ask',
  number: 122,
  growth: 'none',
  format,
  body: messageCodec<Questions>({
    machines: many(1, messageCodec<SeenName>({ name: text(1), seenIndex: count(2) })),
    nowMs: count(2),
  }),
  reduce(transaction, { machines, nowMs }) {
    const table = transaction.table(machineTable);
    for (const { name, seenIndex } of machines) {
      const machine = table.get(tableKey(name));
      if (machine?.modifyIndex !== seenIndex) continue;
      table.put({ ...machine, askedAtMs: nowMs, modifyIndex: transaction.index });
    }
    return undefined;
  },
});

export interface SignOfLife {
  readonly accessorId: string;
  /** The name in the machine's present spelling. */
  readonly name: string;
  readonly address: string;
  readonly nowMs: number;
}

/** Records that a machine has shown its token, and where it runs. */
export const confirmMachine: Command<'machine-confirm', SignOfLife> = defineCommand({
  type: 'machine-confirm',
  number: 123,
  growth: 'none',
  format,
  body: messageCodec<SignOfLife>({
    accessorId: text(1),
    name: text(2),
    address: text(3),
    nowMs: count(4),
  }),
  reduce(transaction, { accessorId, name, address, nowMs }) {
    const table = transaction.table(machineTable);
    const machine = table.get(tableKey(name));
    if (machine?.accessorId !== accessorId) return changed(name);
    const modifyIndex = transaction.index;
    table.put({ ...machine, name, address, askedAtMs: 0, answeredAtMs: nowMs, modifyIndex });
    return undefined;
  },
});

export interface Bar {
  readonly name: string;
  /** `revoked`, which also removes the node, or `server`. */
  readonly kind: string;
  readonly nowMs: number;
}

/** Keeps every machine from a name, and ends the token of the one that has it. */
export const barName: Command<'machine-bar', Bar> = defineCommand({
  type: 'machine-bar',
  number: 124,
  growth: 'none',
  format,
  body: messageCodec<Bar>({ name: text(1), kind: text(2), nowMs: count(3) }),
  reduce(transaction, { name, kind, nowMs }) {
    replace(transaction, { name, kind, nodeId: '', address: '', accessorId: '', sinceMs: nowMs });
    if (kind === 'revoked') deleteNode(transaction, name);
    return undefined;
  },
});

/** Lets machines enrol under a barred name again. */
export const liftBar: Command<'machine-lift-bar', SeenName> = defineCommand({
  type: 'machine-lift-bar',
  number: 125,
  growth: 'none',
  format,
  body: messageCodec<SeenName>({ name: text(1), seenIndex: count(2) }),
  reduce(transaction, seen) {
    if (hasChanged(transaction, seen)) return changed(seen.name);
    remove(transaction, seen.name);
    return undefined;
  },
});

export interface EnrolmentChange {
  /** Counts only if the datacenter has no generation yet. */
  readonly generation: string;
  readonly datacenter: string;
  /** Empty: the secret stays. */
  readonly secretHash: string;
}

/** Begins a generation, or replaces the enrolment secret and ends all former ones. */
export const changeEnrolment: Command<'enrolment-change', EnrolmentChange> = defineCommand({
  type: 'enrolment-change',
  number: 126,
  growth: 'none',
  format,
  body: messageCodec<EnrolmentChange>({
    generation: text(1),
    datacenter: text(2),
    secretHash: text(3),
  }),
  reduce(transaction, { generation, datacenter, secretHash }) {
    const table = transaction.table(enrolmentTable);
    const known = table.get('');
    table.put({
      generation: known?.generation || generation,
      datacenter,
      secretHash: secretHash || (known?.secretHash ?? ''),
      isReplacedHere: secretHash !== '' || known?.isReplacedHere === true,
      formerSecrets: secretHash === '' ? (known?.formerSecrets ?? []) : [],
    });
    return undefined;
  },
});

export interface SecretChange {
  readonly secretHash: string;
  /** The hash of the secret in the leader's file, which counts until the first replacement. */
  readonly fileSecretHash: string;
  readonly formerUntilMs: number;
  readonly nowMs: number;
}

/** Replaces the enrolment secret, and keeps the present one valid for a time. */
export const rotateSecret: Command<'enrolment-rotate-secret', SecretChange> = defineCommand({
  type: 'enrolment-rotate-secret',
  number: 128,
  growth: 'reserve',
  format: () => FORMER_SECRET_FORMAT,
  body: messageCodec<SecretChange>({
    secretHash: text(1),
    fileSecretHash: text(2),
    formerUntilMs: count(3),
    nowMs: count(4),
  }),
  reduce(transaction, { secretHash, fileSecretHash, formerUntilMs, nowMs }) {
    const table = transaction.table(enrolmentTable);
    const known = table.get('');
    if (known === undefined)
      return commandFailure('INVALID', 'no machine can enrol yet; try again');
    const formerSecrets = [
      ...known.formerSecrets.filter(({ untilMs }) => untilMs > nowMs),
      { hash: known.secretHash || fileSecretHash, untilMs: formerUntilMs },
    ];
    table.put({ ...known, secretHash, isReplacedHere: true, formerSecrets });
    return undefined;
  },
});

export interface ListingChange {
  readonly names: readonly string[];
  readonly isListed: boolean;
}

/** Adds services to those that machines may register, or removes them. */
export const listServices: Command<'machine-list-services', ListingChange> = defineCommand({
  type: 'machine-list-services',
  number: 127,
  growth: 'reserve',
  format,
  body: messageCodec<ListingChange>({ names: texts(1), isListed: flag(2) }),
  reduce(transaction, { names, isListed }) {
    for (const name of names) transaction.table(listingTable).put({ name, isListed });
    return undefined;
  },
});

function hasChanged(transaction: StateTransaction, { name, seenIndex }: SeenName): boolean {
  return (transaction.table(machineTable).get(tableKey(name))?.modifyIndex ?? 0) !== seenIndex;
}

function changed(name: string): CommandFailure {
  return commandFailure('INVALID', `the holder of "${name}" has just changed; try again`);
}

function remove(transaction: StateTransaction, name: string): void {
  const table = transaction.table(machineTable);
  const accessorId = table.get(tableKey(name))?.accessorId;
  if (accessorId) transaction.table(tokenTable).delete(localTokenKey(accessorId));
  table.delete(tableKey(name));
}

function replace(
  transaction: StateTransaction,
  machine: Omit<Machine, 'askedAtMs' | 'answeredAtMs' | 'createIndex' | 'modifyIndex'>,
): void {
  remove(transaction, machine.name);
  const { index } = transaction;
  transaction
    .table(machineTable)
    .put({ askedAtMs: 0, answeredAtMs: 0, createIndex: index, modifyIndex: index, ...machine });
}
