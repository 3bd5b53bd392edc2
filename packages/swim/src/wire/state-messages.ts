import { isAddress } from '../core/address.js';
import type { AliveMessage, DeadMessage, SuspectMessage } from '../core/messages.js';
import { KEY, messageHead } from './field-keys.js';
import { MESSAGE_TYPE } from './message-types.js';
import { MsgpackFields, PORT_MAX, UINT32_MAX } from './msgpack-fields.js';
import type { MsgpackReader } from './msgpack-reader.js';
import type { MsgpackWriter } from './msgpack-writer.js';

// The fields are listed in the order in which memberlist declares them.
const ACCUSATION: MsgpackFields<'Incarnation' | 'Node' | 'From'> = new MsgpackFields([
  'Incarnation',
  'Node',
  'From',
]);
const ALIVE: MsgpackFields<'Incarnation' | 'Node' | 'Addr' | 'Port' | 'Meta' | 'Vsn'> =
  new MsgpackFields(['Incarnation', 'Node', 'Addr', 'Port', 'Meta', 'Vsn']);

const SUSPECT_HEAD = messageHead(MESSAGE_TYPE.suspect, 3, KEY.From);
const DEAD_HEAD = messageHead(MESSAGE_TYPE.dead, 3, KEY.From);
const ALIVE_HEAD = messageHead(MESSAGE_TYPE.alive, 6, KEY.Addr);

const NO_BYTES: Uint8Array = new Uint8Array(0);

/** Writes the type byte and the body. The two messages differ only in the type byte. */
export function writeAccusation(
  writer: MsgpackWriter,
  message: SuspectMessage | DeadMessage,
): void {
  writer.writeRaw(message.type === 'suspect' ? SUSPECT_HEAD : DEAD_HEAD);
  writer.writeString(message.from);
  writer.writeRaw(KEY.Incarnation);
  writer.writeUint(message.incarnation);
  writer.writeRaw(KEY.Node);
  writer.writeString(message.node);
}

/** Writes the type byte and the body. */
export function writeAlive(writer: MsgpackWriter, message: AliveMessage): void {
  writer.writeRaw(ALIVE_HEAD);
  writer.writeBytesOrNil(message.address);
  writer.writeRaw(KEY.Incarnation);
  writer.writeUint(message.incarnation);
  writer.writeRaw(KEY.Meta);
  writer.writeBytesOrNil(message.meta);
  writer.writeRaw(KEY.Node);
  writer.writeString(message.node);
  writer.writeRaw(KEY.Port);
  writer.writeUint(message.port);
  writer.writeRaw(KEY.Vsn);
  writer.writeBytesOrNil(message.versions);
}

/** Reads a body. The caller checks the reader's `failure`. */
export function readAccusation<Type extends 'suspect' | 'dead'>(
  reader: MsgpackReader,
  type: Type,
): { type: Type; incarnation: number; node: string; from: string } {
  let incarnation = 0;
  let node = '';
  let from = '';
  const header = reader.readStructHeader();
  for (let index = 0; reader.hasField(header, index); index += 1) {
    switch (reader.readField(ACCUSATION, header, index)) {
      case 'Incarnation':
        incarnation = reader.readUint(UINT32_MAX);
        break;
      case 'Node':
        node = reader.readString();
        break;
      case 'From':
        from = reader.readString();
        break;
      case undefined:
        break;
    }
  }
  return { type, incarnation, node, from };
}

/**
 * Reads a body. An invalid address is malformed, since no member can have it. Meta is a view of the packet.
 */
export function readAlive(reader: MsgpackReader): AliveMessage {
  let incarnation = 0;
  let node = '';
  let address = NO_BYTES;
  let port = 0;
  let meta = NO_BYTES;
  let versions = NO_BYTES;
  const header = reader.readStructHeader();
  for (let index = 0; reader.hasField(header, index); index += 1) {
    switch (reader.readField(ALIVE, header, index)) {
      case 'Incarnation':
        incarnation = reader.readUint(UINT32_MAX);
        break;
      case 'Node':
        node = reader.readString();
        break;
      case 'Addr':
        address = reader.readSharedBytes();
        break;
      case 'Port':
        port = reader.readUint(PORT_MAX);
        break;
      case 'Meta':
        meta = reader.readBytesView();
        break;
      case 'Vsn':
        versions = reader.readSharedBytes();
        break;
      case undefined:
        break;
    }
  }
  if (!isAddress(address)) reader.fail('malformed');
  return { type: 'alive', incarnation, node, address, port, meta, versions };
}
