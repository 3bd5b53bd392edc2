import { isAddress } from '../core/address.js';
import type {
  AckMessage,
  IndirectPingMessage,
  NackMessage,
  PingMessage,
  ProbeSource,
} from '../core/messages.js';
import { KEY, messageHead } from './field-keys.js';
import { MESSAGE_TYPE } from './message-types.js';
import { MsgpackFields, PORT_MAX, UINT32_MAX } from './msgpack-fields.js';
import type { MsgpackReader } from './msgpack-reader.js';
import type { MsgpackWriter } from './msgpack-writer.js';

// The fields are listed in the order in which memberlist declares them.
type SourceField = 'SourceAddr' | 'SourcePort' | 'SourceNode';
const PING: MsgpackFields<'SeqNo' | 'Node' | SourceField> = new MsgpackFields([
  'SeqNo',
  'Node',
  'SourceAddr',
  'SourcePort',
  'SourceNode',
]);
const INDIRECT_PING: MsgpackFields<'SeqNo' | 'Target' | 'Port' | 'Node' | 'Nack' | SourceField> =
  new MsgpackFields([
    'SeqNo',
    'Target',
    'Port',
    'Node',
    'Nack',
    'SourceAddr',
    'SourcePort',
    'SourceNode',
  ]);
const ACK: MsgpackFields<'SeqNo' | 'Payload'> = new MsgpackFields(['SeqNo', 'Payload']);
const NACK: MsgpackFields<'SeqNo'> = new MsgpackFields(['SeqNo']);

// The pre-encoded first bytes of each message, indexed by the number of source fields; see
// sourceFieldCount.
const PING_HEADS = [2, 3, 4, 5].map((count) => messageHead(MESSAGE_TYPE.ping, count, KEY.Node));
const INDIRECT_PING_HEADS = [5, 6, 7, 8].map((count) =>
  messageHead(MESSAGE_TYPE.indirectPing, count, KEY.Nack),
);
const ACK_HEAD = messageHead(MESSAGE_TYPE.ack, 2, KEY.Payload);
const NACK_HEAD = messageHead(MESSAGE_TYPE.nack, 1, KEY.SeqNo);

const NO_BYTES: Uint8Array = new Uint8Array(0);

/** Writes the type byte and the body. */
export function writePing(writer: MsgpackWriter, message: PingMessage): void {
  const { source } = message;
  writer.writeRaw(PING_HEADS[sourceFieldCount(source)] as Uint8Array);
  writer.writeString(message.node);
  writer.writeRaw(KEY.SeqNo);
  writer.writeUint(message.seqNo);
  if (source !== undefined) writer.writeRecurring(source, writeSource);
}

/** Writes the type byte and the body. */
export function writeIndirectPing(writer: MsgpackWriter, message: IndirectPingMessage): void {
  const { source } = message;
  writer.writeRaw(INDIRECT_PING_HEADS[sourceFieldCount(source)] as Uint8Array);
  writer.writeBool(message.wantsNack);
  writer.writeRaw(KEY.Node);
  writer.writeString(message.node);
  writer.writeRaw(KEY.Port);
  writer.writeUint(message.port);
  writer.writeRaw(KEY.SeqNo);
  writer.writeUint(message.seqNo);
  if (source !== undefined) writer.writeRecurring(source, writeSource);
  writer.writeRaw(KEY.Target);
  writer.writeBytesOrNil(message.target);
}

/** Writes the type byte and the body. */
export function writeAck(writer: MsgpackWriter, message: AckMessage): void {
  writer.writeRaw(ACK_HEAD);
  writer.writeBytesOrNil(message.payload);
  writer.writeRaw(KEY.SeqNo);
  writer.writeUint(message.seqNo);
}

/** Writes the type byte and the body. */
export function writeNack(writer: MsgpackWriter, message: NackMessage): void {
  writer.writeRaw(NACK_HEAD);
  writer.writeUint(message.seqNo);
}

// Number of source fields that a probe has on the wire; empty fields are left out.
function sourceFieldCount(source: ProbeSource | undefined): number {
  if (source === undefined) return 0;
  return (
    (source.address.length > 0 ? 1 : 0) + (source.node === '' ? 0 : 1) + (source.port > 0 ? 1 : 0)
  );
}

/** Writes the source fields of a probe. The source is nearly always our own address. */
function writeSource(writer: MsgpackWriter, source: ProbeSource): void {
  if (source.address.length > 0) {
    writer.writeRaw(KEY.SourceAddr);
    writer.writeBytes(source.address);
  }
  if (source.node !== '') {
    writer.writeRaw(KEY.SourceNode);
    writer.writeString(source.node);
  }
  if (source.port > 0) {
    writer.writeRaw(KEY.SourcePort);
    writer.writeUint(source.port);
  }
}

/**
 * Reads a body. The caller checks the reader's `failure`.
 *
 * @remarks A source without address or port is useless and therefore left out. The answer then
 * goes to the sender's address.
 */
export function readPing(reader: MsgpackReader): PingMessage {
  let seqNo = 0;
  let node = '';
  let address = NO_BYTES;
  let port = 0;
  let sourceNode = '';
  const header = reader.readStructHeader();
  for (let index = 0; reader.hasField(header, index); index += 1) {
    switch (reader.readField(PING, header, index)) {
      case 'SeqNo':
        seqNo = reader.readUint(UINT32_MAX);
        break;
      case 'Node':
        node = reader.readString();
        break;
      case 'SourceAddr':
        address = reader.readSharedBytes();
        break;
      case 'SourcePort':
        port = reader.readUint(PORT_MAX);
        break;
      case 'SourceNode':
        sourceNode = reader.readString();
        break;
      case undefined:
        break;
    }
  }
  return isAddress(address) && port > 0
    ? { type: 'ping', seqNo, node, source: { address, port, node: sourceNode } }
    : { type: 'ping', seqNo, node };
}

/** Reads a body. A target that is not an address is malformed, since no member could be pinged there. */
export function readIndirectPing(reader: MsgpackReader): IndirectPingMessage {
  let seqNo = 0;
  let target = NO_BYTES;
  let port = 0;
  let node = '';
  let wantsNack = false;
  let address = NO_BYTES;
  let sourcePort = 0;
  let sourceNode = '';
  const header = reader.readStructHeader();
  for (let index = 0; reader.hasField(header, index); index += 1) {
    switch (reader.readField(INDIRECT_PING, header, index)) {
      case 'SeqNo':
        seqNo = reader.readUint(UINT32_MAX);
        break;
      case 'Target':
        target = reader.readSharedBytes();
        break;
      case 'Port':
        port = reader.readUint(PORT_MAX);
        break;
      case 'Node':
        node = reader.readString();
        break;
      case 'Nack':
        wantsNack = reader.readBool();
        break;
      case 'SourceAddr':
        address = reader.readSharedBytes();
        break;
      case 'SourcePort':
        sourcePort = reader.readUint(PORT_MAX);
        break;
      case 'SourceNode':
        sourceNode = reader.readString();
        break;
      case undefined:
        break;
    }
  }
  if (!isAddress(target)) reader.fail('malformed');
  if (!isAddress(address) || sourcePort === 0) {
    return { type: 'indirect-ping', seqNo, target, port, node, wantsNack };
  }
  const source = { address, port: sourcePort, node: sourceNode };
  return { type: 'indirect-ping', seqNo, target, port, node, wantsNack, source };
}

/** Reads a body. The payload is a view of the packet. */
export function readAck(reader: MsgpackReader): AckMessage {
  let seqNo = 0;
  let payload = NO_BYTES;
  const header = reader.readStructHeader();
  for (let index = 0; reader.hasField(header, index); index += 1) {
    switch (reader.readField(ACK, header, index)) {
      case 'SeqNo':
        seqNo = reader.readUint(UINT32_MAX);
        break;
      case 'Payload':
        payload = reader.readBytesView();
        break;
      case undefined:
        break;
    }
  }
  return { type: 'ack', seqNo, payload };
}

/** Reads a body. */
export function readNack(reader: MsgpackReader): NackMessage {
  let seqNo = 0;
  const header = reader.readStructHeader();
  for (let index = 0; reader.hasField(header, index); index += 1) {
    if (reader.readField(NACK, header, index) !== undefined) seqNo = reader.readUint(UINT32_MAX);
  }
  return { type: 'nack', seqNo };
}
