import { types } from 'node:util';
import { option } from '@konsul/runtime/internal';
import type { GlobalWrite, WriteOperation } from '../core/index.js';
import { itemKinds } from '../core/item.js';
import { refuseOption } from '../errors.js';

const TYPES: readonly WriteOperation['type'][] = ['set', 'delete', 'delete-prefix', 'check'];
const kindRule = option.integer(0, 2 ** 32 - 1);

/**
 * Refuses a write that the reducer would skip, or that other datacenters would copy differently. The
 * message quotes no value, since that may be a secret.
 *
 * @returns the write with every `kind` as a number, which is how other datacenters receive it.
 */
export function checkedWrite(write: GlobalWrite): GlobalWrite {
  if (!Array.isArray(write.operations)) refuseOption('operations must be a list');
  const operations = write.operations.map(withNumericKind);
  for (const [at, operation] of operations.entries()) {
    const problem = problemOf(operation);
    if (problem !== undefined) refuseOption(`operations[${at}].${problem}`);
  }
  return { ...write, operations };
}

/** The operation of a call of `set`. A refusal names that call's argument, and quotes no value. */
export function setOperation(key: string, data: string | Uint8Array): WriteOperation {
  if (typeof key !== 'string') refuseOption('key must be a string');
  const value = typeof data === 'string' ? new TextEncoder().encode(data) : data;
  if (!types.isUint8Array(value)) {
    refuseOption(`value must be a string or a Uint8Array; it is of type ${typeof value}`);
  }
  return { type: 'set', key, kind: itemKinds.kv, value };
}

function withNumericKind(operation: WriteOperation): WriteOperation {
  if (operation?.type !== 'set') return operation;
  const isDigits = typeof operation.kind === 'string' && /^\d+$/.test(operation.kind);
  return isDigits ? { ...operation, kind: Number(operation.kind) } : operation;
}

function problemOf(operation: WriteOperation): string | undefined {
  if (!TYPES.includes(operation?.type)) {
    return `type must be one of ${TYPES.join(', ')}; it is ${JSON.stringify(operation?.type)}`;
  }
  if (operation.type === 'delete-prefix') {
    return typeof operation.prefix === 'string' ? undefined : 'prefix must be a string';
  }
  const { type, key, expected } = operation;
  if (typeof key !== 'string') return 'key must be a string';
  if (expected !== undefined && expected !== 'absent') {
    const isVersion = typeof expected?.run === 'string' && typeof expected.index === 'number';
    if (!isVersion) return 'expected must be the version of an item, or "absent"';
  }
  if (type !== 'set') return undefined;
  if (types.isUint8Array(operation.value)) return kindRule(operation.kind ?? 0, 'kind');
  return `value must be a Uint8Array, such as Buffer.from(text); it is of type ${typeof operation.value}`;
}
