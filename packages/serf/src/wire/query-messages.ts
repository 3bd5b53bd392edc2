import { type MsgpackReader, MsgpackWriter } from '@konsul/swim/internal';
import type { QueryMessage, QueryResponseMessage, RelayMessage } from '../core/messages.js';
import { QUERY_TIMEOUT_MS_MAX } from '../core/query-timeout.js';
import { BYTE_MAX, isAddress, LAMPORT_TIME_MAX, PORT_MAX, UINT32_MAX } from './field-bounds.js';
import { readFilter, writeFilter } from './filters.js';
import { MESSAGE_TYPE } from './message-types.js';
import {
  bytes,
  bytesOrNil,
  field,
  listOrNil,
  struct,
  text,
  uint,
  type ValueCodec,
} from './msgpack-struct.js';

const FLAG_ACK = 1;
const FLAG_NO_BROADCAST = 2;
const NANOSECONDS_PER_MS = 1_000_000;

const ipAddress: ValueCodec<Uint8Array> = { ...bytes, read: (reader) => reader.readSharedBytes() };

const filterBytes: ValueCodec<Uint8Array> = {
  ...bytes,
  read(reader) {
    const filter = reader.readBytesView();
    // An empty filter has no type byte and would crash members that run HashiCorp's Serf, so the
    // query must not be passed on.
    if (filter.length === 0) reader.fail('malformed');
    return filter;
  },
};

const timeoutMs: ValueCodec<number> = {
  read: (reader) =>
    Math.min(Math.max(0, reader.readInt() / NANOSECONDS_PER_MS), QUERY_TIMEOUT_MS_MAX),
  write: (writer, ms) => writer.writeUint(Math.round(ms * NANOSECONDS_PER_MS)),
  none: 0,
};

const ignoredText: ValueCodec<string> = {
  ...text,
  read(reader) {
    reader.skip();
    return '';
  },
};

const queries = struct({
  time: field('LTime', uint(LAMPORT_TIME_MAX)),
  id: field('ID', uint(UINT32_MAX)),
  address: field('Addr', ipAddress),
  port: field('Port', uint(PORT_MAX)),
  sourceNode: field('SourceNode', text),
  filters: field('Filters', listOrNil(filterBytes)),
  flags: field('Flags', uint(UINT32_MAX)),
  relayFactor: field('RelayFactor', uint(BYTE_MAX)),
  timeoutMs: field('Timeout', timeoutMs),
  name: field('Name', text),
  payload: field('Payload', bytesOrNil),
});

const responses = struct({
  time: field('LTime', uint(LAMPORT_TIME_MAX)),
  id: field('ID', uint(UINT32_MAX)),
  from: field('From', text),
  flags: field('Flags', uint(UINT32_MAX)),
  payload: field('Payload', bytesOrNil),
});

const udpAddresses = struct({
  address: field('IP', ipAddress),
  port: field('Port', uint(PORT_MAX)),
  zone: field('Zone', ignoredText),
});
const relays = struct({ to: field('DestAddr', udpAddresses), node: field('DestName', text) });

/** Filters are messages within a message, so they need their own writer. */
const filterWriter = new MsgpackWriter();

/**
 * Writes the type byte and the body. Signed fields are written as unsigned numbers,
 * which all releases can read.
 */
export function writeQuery(writer: MsgpackWriter, message: QueryMessage): void {
  const filters = message.filters.map((filter) => writeFilter(filterWriter.reset(), filter));
  const flags = (message.wantsAck ? FLAG_ACK : 0) | (message.isNoBroadcast ? FLAG_NO_BROADCAST : 0);
  writer.writeByte(MESSAGE_TYPE.query);
  queries.write(writer, { flags, ...message, filters });
}

/**
 * Reads a body. The caller checks the reader's `failure`.
 *
 * @param inner - reads the filters, which are messages within the message.
 */
export function readQuery(reader: MsgpackReader, inner: MsgpackReader): QueryMessage {
  const query = queries.read(reader);
  const { time, id, address, port, sourceNode, flags, relayFactor, name, payload } = query;
  if (!isAddress(address)) reader.fail('malformed');
  return {
    type: 'query',
    time,
    id,
    address,
    port,
    sourceNode,
    filters: query.filters.map((filter) => readFilter(inner, filter)),
    wantsAck: (flags & FLAG_ACK) !== 0,
    isNoBroadcast: (flags & FLAG_NO_BROADCAST) !== 0,
    relayFactor,
    timeoutMs: query.timeoutMs,
    name,
    payload,
  };
}

/** Writes the type byte and the body. */
export function writeQueryResponse(writer: MsgpackWriter, message: QueryResponseMessage): void {
  writer.writeByte(MESSAGE_TYPE.queryResponse);
  const { time, id, from, isAck, payload } = message;
  responses.write(writer, { time, id, from, flags: isAck ? FLAG_ACK : 0, payload });
}

/** Reads a body. */
export function readQueryResponse(reader: MsgpackReader): QueryResponseMessage {
  const { time, id, from, flags, payload } = responses.read(reader);
  return { type: 'query-response', time, id, from, isAck: (flags & FLAG_ACK) !== 0, payload };
}

/** Writes the type byte, the header, and the message to forward. */
export function writeRelay(writer: MsgpackWriter, message: RelayMessage): void {
  writer.writeByte(MESSAGE_TYPE.relay);
  const { address, port, node } = message;
  relays.write(writer, { to: { address, port, zone: '' }, node });
  writer.writeRaw(message.message);
}

/**
 * Reads a relay header. The bytes after it are the message to forward; they are returned as a view
 * of the input.
 */
export function readRelay(reader: MsgpackReader, input: Uint8Array): RelayMessage {
  const { to, node } = relays.read(reader);
  const { address, port } = to;
  if (!isAddress(address) || port === 0) reader.fail('malformed');
  return { type: 'relay', address, port, node, message: input.subarray(reader.offset) };
}
