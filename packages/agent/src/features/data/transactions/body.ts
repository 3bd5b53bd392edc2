import type * as api from '@konsul/client/api';
import { HttpError } from '../../../kit/http/http-error.js';
import {
  decodeError,
  decodeJson,
  ignored,
  type JsonReader,
  list,
  mapOf,
  onlyDefault,
  optional,
  type ReadersOf,
  record,
  text,
} from '../../../kit/http/json-decode.js';
import { plainOf, plainReaders } from '../../../kit/http/plain-body.js';
import { toByteString } from '../../../store/byte-string.js';
import { addressBody, nodeAddressesBody } from '../catalog/address-body.js';
import { catalogCheckBody } from '../catalog/catalog-check-body.js';
import { type CheckDefinition, nodeFields, type ServiceDefinition } from '../catalog/model.js';
import { catalogServiceBody } from '../catalog/service-body.js';
import { localityBody } from '../catalog/unused-input.js';
import { noRecord, type TxnOperation } from './messages.js';

const UINT64_MAX = 2n ** 64n - 1n;

/** An unsigned 64-bit number. Numbers too large for JavaScript arrive as text. */
export const flags: JsonReader<bigint> = {
  zero: 0n,
  read(value, field) {
    const digits = String(value);
    const number = /^\d{1,20}$/.test(digits) ? BigInt(digits) : UINT64_MAX + 1n;
    if (number <= UINT64_MAX) return number;
    throw decodeError(`${field} is not an unsigned 64-bit number`);
  },
};

/**
 * Reads a log index. A number too large for JavaScript is clamped, which is harmless: no log
 * reaches such an index, so it matches nothing either way.
 */
export const index: JsonReader<number> = {
  zero: 0,
  read: (value, field) => Math.min(Number(flags.read(value, field)), Number.MAX_SAFE_INTEGER),
};

const isByte = (item: unknown): boolean =>
  Number.isInteger(item) && Number(item) >= 0 && Number(item) <= 255;

/** Reads bytes in base64, or as a list of numbers, which Go takes too. */
export const bytes: JsonReader<Uint8Array> = {
  zero: new Uint8Array(0),
  read(value, field) {
    if (Array.isArray(value) && value.every(isByte)) return Uint8Array.from(value);
    const encoded = text.read(value, field).replace(/[\r\n]/g, '');
    if (encoded.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(encoded)) {
      return new Uint8Array(Buffer.from(encoded, 'base64'));
    }
    throw decodeError(`${field} is not base64`);
  },
};

/**
 * An object for the catalogue, with the index that a check-and-set operation expects it to have.
 */
interface Indexed<Definition> {
  readonly definition: Definition;
  readonly modifyIndex: number;
}

function indexed<T>(reader: JsonReader<T | undefined>): JsonReader<Indexed<T> | undefined> {
  return {
    zero: undefined,
    read(value, field, unknown) {
      const definition = reader.read(value, field, unknown);
      if (definition === undefined) return undefined;
      const given = Object.entries(value as object).find(
        ([name]) => name.replaceAll('_', '').toLowerCase() === 'modifyindex',
      );
      return { definition, modifyIndex: index.read(given?.[1] ?? 0, 'ModifyIndex') };
    },
  };
}

const node = record({
  ...plainReaders(nodeFields),
  Node: text,
  Address: addressBody('node'),
  Datacenter: text,
  TaggedAddresses: nodeAddressesBody,
  Meta: mapOf(text),
  ModifyIndex: index,
  CreateIndex: ignored,
  Locality: localityBody,
  PeerName: onlyDefault,
  Partition: onlyDefault,
} satisfies ReadersOf<api.Node>);

const operation = record({
  KV: optional(
    record({
      Verb: text,
      Key: text,
      Value: bytes,
      Flags: flags,
      Index: index,
      Session: text,
      Namespace: onlyDefault,
      Partition: onlyDefault,
    } satisfies ReadersOf<api.KvTxnOp>),
  ),
  Node: optional(record({ Verb: text, Node: node } satisfies ReadersOf<api.NodeTxnOp>)),
  Service: optional(
    record({
      Verb: text,
      Node: text,
      Service: indexed(catalogServiceBody),
    } satisfies ReadersOf<api.ServiceTxnOp>),
  ),
  Check: optional(
    record({ Verb: text, Check: indexed(catalogCheckBody) } satisfies ReadersOf<api.CheckTxnOp>),
  ),
  Session: optional(
    record({
      Verb: text,
      Session: record({
        ID: text,
        Namespace: onlyDefault,
        Partition: onlyDefault,
      } satisfies ReadersOf<api.SessionTxnOp['Session']>),
    } satisfies ReadersOf<api.SessionTxnOp>),
  ),
} satisfies ReadersOf<api.TxnOp>);

/** A JSON value, unchanged. */
const anything: JsonReader<unknown> = { zero: undefined, read: (value) => value };
const anyList = list(anything);

/**
 * Matches large `flags` numbers in a JSON body, so that they can be quoted before parsing. Flags
 * use all 64 bits, and JavaScript's numbers would round them.
 */
const LONG_FLAGS = /("flags"\s*:\s*)(\d{16,20})(?=\s*[,}])/gi;

const DECODE_FAILED = /^Request decode failed: /;

/** The body of a transaction. */
export interface TxnBody {
  readonly operations: readonly TxnOperation[];
  /** Whether a node has a `Locality`, which is not stored. */
  readonly hasLocality: boolean;
}

/**
 * Reads the operations in the body of a request.
 *
 * @throws HttpError 400 that says what is wrong with it.
 */
export function operationsOfBody(
  body: Uint8Array,
  datacenter: string,
  unknown?: Set<string>,
): TxnBody {
  try {
    const text = Buffer.from(body.buffer, body.byteOffset, body.byteLength).toString('latin1');
    const exact = Buffer.from(text.replace(LONG_FLAGS, '$1"$2"'), 'latin1');
    let hasLocality = false;
    const operations = decodeJson(exact, anyList).map((given, at) =>
      explained(at, () => {
        const read = operation.read(given ?? {}, 'body', unknown);
        hasLocality ||= read.Node?.Node.Locality === true;
        return operationOf(read, datacenter);
      }),
    );
    return { operations, hasLocality };
  } catch (error) {
    if (!(error instanceof HttpError)) throw error;
    const reason = error.text.replace(DECODE_FAILED, '');
    throw new HttpError(400, `Failed to parse body: ${reason}`);
  }
}

/** Adds the number of the operation to the error if the operation cannot be read. */
function explained<Value>(at: number, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof HttpError)) throw error;
    throw decodeError(`operation ${at}: ${error.text.replace(DECODE_FAILED, '')}`);
  }
}

/** Converts an operation into the form that agents send to each other. */
function operationOf(body: (typeof operation)['zero'], datacenter: string): TxnOperation {
  const kinds = Object.entries(body).filter(([, value]) => value !== undefined);
  if (kinds.length !== 1) {
    const found = kinds.length === 0 ? 'none' : kinds.map(([name]) => name).join(' and ');
    const expected = 'exactly one of KV, Node, Service, Check and Session';
    throw decodeError(`needs ${expected}, has ${found}`);
  }
  const base = { ...noRecord, verb: '', sessionId: undefined };
  const { KV: kv, Node: ofNode, Service: ofService, Check: ofCheck, Session: ofSession } = body;
  if (kv !== undefined) {
    const pair = { flags: kv.Flags, value: kv.Value, session: kv.Session, lockIndex: 0 };
    const indexes = { createIndex: 0, modifyIndex: kv.Index };
    return { ...base, verb: kv.Verb, kv: { key: toByteString(kv.Key), ...pair, ...indexes } };
  }
  if (ofNode !== undefined) {
    const { Node: given } = ofNode;
    return {
      ...base,
      verb: ofNode.Verb,
      node: {
        ...plainOf(nodeFields, given),
        node: given.Node,
        address: given.Address,
        datacenter: given.Datacenter || datacenter,
        taggedAddresses: given.TaggedAddresses,
        meta: given.Meta,
        createIndex: 0,
        modifyIndex: given.ModifyIndex,
      },
    };
  }
  if (ofService !== undefined) {
    const { definition, modifyIndex } = named(ofService.Service);
    const place = { node: ofService.Node, createIndex: 0, modifyIndex };
    return { ...base, verb: ofService.Verb, service: { ...definition, ...place } };
  }
  if (ofCheck !== undefined) {
    const { definition, modifyIndex } = named(ofCheck.Check);
    const service = { serviceName: '', serviceTags: [] };
    const check = { ...definition, ...service, createIndex: 0, modifyIndex };
    return { ...base, verb: ofCheck.Verb, check };
  }
  return { ...base, verb: ofSession?.Verb ?? '', sessionId: ofSession?.Session.ID ?? '' };
}

function named<Definition extends ServiceDefinition | CheckDefinition>(
  object: Indexed<Definition> | undefined,
): Indexed<Definition> {
  if (object !== undefined) return object;
  throw decodeError('does not say what it is about');
}
