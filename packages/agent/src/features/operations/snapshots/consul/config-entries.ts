import { formatGoDuration } from '@konsul/runtime/internal';
import { foldCase } from '../../../../store/byte-string.js';
import type { Indexed } from '../../../../store/indexed.js';
import { FREE, type Shape, shapeOfField } from '../../../mesh/config-entries/fields/shape.js';
import { kindNamed } from '../../../mesh/config-entries/kinds.js';
import { precedenceOf } from '../../../mesh/config-entries/precedence.js';
import { entryProblem, readEntry } from '../../../mesh/config-entries/read-entry.js';
import {
  configTable,
  type EntryDefinition,
  type JsonObject,
} from '../../../mesh/config-entries/table.js';
import { INTENTIONS_KIND } from '../../../mesh/intentions/model.js';
import { fieldOf, jsonOf, textOf, timeMsOf, withoutZeros } from './consul-records.js';
import { type Conversion, demandValid, indexesOf, type Subject } from './conversion.js';
import { MsgpackReader, type Packed } from './msgpack.js';

/** Fields that Go stores as nanoseconds, and that the API shows as text. */
const DURATION = /^(?:Connect|Request|Idle)Timeout$/;
/** Fields that Go stores as pointers, so that their zero differs from a field that is not set. */
const OPTIONAL_NUMBER =
  /^(?:BaseEjectionTime|Consecutive\w+|EnforcingConsecutive\w+|MaxEjectionPercent|Max(?:ConcurrentRequests|Connections|PendingRequests))$/;
const TIME = /^(?:LegacyCreate|LegacyUpdate|LastTransition)Time$/;

/**
 * Converts a config entry. Its record is a string of bytes with two values: the kind, and a request
 * that holds the entry. `proxy-defaults` wraps the entry in bytes once more.
 *
 * @throws RangeError if the bytes are invalid.
 */
export function convertEntry(into: Conversion, record: Packed): void {
  if (!(record instanceof Uint8Array))
    throw new RangeError('a config entry is not a string of bytes');
  const reader = new MsgpackReader(record);
  const kind = String(jsonOf(reader.next()));
  const wrapped = fieldOf(reader.next(), 'Entry');
  const entry = wrapped instanceof Uint8Array ? new MsgpackReader(wrapped).next() : wrapped;
  const found = kindNamed(kind);
  const json = jsonByShape(found?.fields ?? FREE, entry) as JsonObject | undefined;
  const name = found?.onlyName ?? textOf(entry, 'Name');
  const subject = { kind, name, denies: kind === INTENTIONS_KIND && denies(json), isCopied: true };
  into.attempt(subject, entry, () => {
    if (found === undefined) return into.leave(subject, 'Konsul has no such kind of config entry');
    // Consul derives the protocol of `proxy-defaults` from its `Config`, and never shows it.
    const { Protocol: _derived, ...shown } = json ?? {};
    const content = kind === 'proxy-defaults' ? shown : json;
    const definition = readEntry({ ...content, Kind: kind, Name: name }) as EntryDefinition;
    addEntry(into, subject, { ...definition, ...indexesOf(entry) });
  });
}

function addEntry(into: Conversion, subject: Subject, entry: EntryDefinition & Indexed): void {
  demandValid(entryProblem(entry));
  const sources = entry.content['Sources'];
  const isIntentions = entry.kind === INTENTIONS_KIND && Array.isArray(sources);
  const counts = isIntentions ? { intentions: sources.length } : { 'config entries': 1 };
  into.add(subject, [configTable, entry], { counts });
  if (isIntentions && hasField(entry.content, (name) => name === 'JWT')) {
    into.note(subject, 'Konsul verifies no JWT, and denies the calls that need one');
  }
}

/** Whether intentions refuse anybody. Rules for requests refuse those that they do not match. */
function denies(entry: unknown): boolean {
  return hasField(
    entry,
    (name, value) =>
      ['JWT', 'Permissions'].includes(name) || (name === 'Action' && value !== 'allow'),
  );
}

function hasField(json: unknown, isWanted: (name: string, value: unknown) => boolean): boolean {
  if (typeof json !== 'object' || json === null) return false;
  return Object.entries(json).some(
    ([name, value]) =>
      !name.endsWith('Meta') && (isWanted(name, value) || hasField(value, isWanted)),
  );
}

/**
 * A value as the API shows it. Go stores every field of a structure, so fields with zero values are
 * dropped; maps keep all their keys. Returns undefined if nothing is left.
 */
function jsonByShape(shape: Shape, value: Packed): unknown {
  if (Array.isArray(value)) {
    const items = value.map((one: Packed) => jsonByShape(shape, one) ?? emptied(one));
    return items.length === 0 ? undefined : items;
  }
  if (!(value instanceof Map)) return withoutZeros(jsonOf(value));
  if (value.size === 0) return undefined;
  if (shape.type === 'free' || shape.type === 'value') return jsonOf(value);
  const fields = Array.from(value as ReadonlyMap<string, Packed>, ([name, inner]) => [
    name,
    shape.type === 'named'
      ? (jsonByShape(shape.each, inner) ?? emptied(inner))
      : fieldJson(shapeOfField(shape, name), value, name),
  ]).filter(([, inner]) => inner !== undefined);
  return fields.length === 0 ? undefined : Object.fromEntries(fields);
}

function emptied(value: Packed): unknown {
  return value instanceof Map ? {} : jsonOf(value);
}

function fieldJson(shape: Shape | undefined, record: Packed, name: string): unknown {
  const value = fieldOf(record, name);
  // A later release of Consul may have fields that are unknown here. Unused ones do no harm.
  if (shape === undefined) return withoutZeros(jsonOf(value));
  if (TIME.test(name)) {
    const ms = timeMsOf(record, name);
    return ms === undefined ? undefined : new Date(ms).toISOString();
  }
  if (value === 0 && OPTIONAL_NUMBER.test(name) && !isPlainLimit(record, name)) return 0;
  if (typeof value !== 'number' || value === 0) return jsonByShape(shape, value);
  if (DURATION.test(name)) return formatGoDuration(value);
  // Weights have 32 bits in Go, so further digits are noise.
  return Number.isInteger(value) ? value : Number(value.toPrecision(7));
}

/** Ingress gateways have the limits of upstreams too, but as plain numbers beside a health check. */
function isPlainLimit(record: Packed, name: string): boolean {
  const isLimit = /^Max(?!Ejection)/.test(name);
  return isLimit && record instanceof Map && [...record.keys()].some((one) => !/^Max/.test(one));
}

/** Converts the intentions of Consul before 1.9 into one config entry for each destination. */
export function convertIntentions(into: Conversion, records: readonly Packed[]): void {
  const byDestination = new Map<string, Packed[]>();
  for (const record of records) {
    const namespaces = ['SourceNS', 'DestinationNS'].map((field) => textOf(record, field));
    const other = namespaces.find((name) => !['', 'default', '*'].includes(name));
    const destination = textOf(record, 'DestinationName');
    if (other !== undefined) {
      const name = `${textOf(record, 'SourceName')} => ${destination}`;
      const subject = { kind: 'intention', name, denies: denies(sourceOf(record)), isCopied: true };
      into.leave(subject, `it belongs to namespace ${JSON.stringify(other)}`);
      continue;
    }
    const group = byDestination.get(foldCase(destination)) ?? [];
    byDestination.set(foldCase(destination), group);
    group.push(record);
  }
  for (const group of byDestination.values()) {
    const name = textOf(group[0] ?? null, 'DestinationName');
    const content = { Sources: group.map(sourceOf) };
    const indexes = group.map(indexesOf).reduce((one, other) => ({
      createIndex: Math.min(one.createIndex, other.createIndex),
      modifyIndex: Math.max(one.modifyIndex, other.modifyIndex),
    }));
    const subject = { kind: INTENTIONS_KIND, name, denies: denies(content), isCopied: true };
    into.attempt(subject, null, () =>
      addEntry(into, subject, { kind: INTENTIONS_KIND, name, content, ...indexes }),
    );
  }
}

function sourceOf(record: Packed): unknown {
  const [source, destination] = [textOf(record, 'SourceName'), textOf(record, 'DestinationName')];
  const meta = jsonByShape(FREE, fieldOf(record, 'Meta'));
  const plain = withoutZeros({
    Name: source,
    Action: textOf(record, 'Action'),
    Precedence: precedenceOf({ source, destination }),
    Type: 'consul',
    Description: textOf(record, 'Description'),
    LegacyID: textOf(record, 'ID'),
  });
  return { ...(plain as object), ...(meta === undefined ? {} : { LegacyMeta: meta }) };
}
