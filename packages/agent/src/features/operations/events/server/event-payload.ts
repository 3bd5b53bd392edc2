import { MsgpackFields, MsgpackReader, MsgpackWriter } from '@konsul/swim/internal';
import type { UserEvent } from '../user-event.js';

/** Fields in the order in which Consul declares them. */
const FIELDS: MsgpackFields<'ID' | 'n' | 'p' | 'nf' | 'sf' | 'tf' | 'v'> = new MsgpackFields([
  'ID',
  'n',
  'p',
  'nf',
  'sf',
  'tf',
  'v',
]);

/** Encodes an event for gossip. Source: Consul, whose agents read it too. */
export function encodeEvent(event: UserEvent): Uint8Array {
  const writer = new MsgpackWriter({ specification: 'new' });
  const filters = [
    ['nf', event.nodeFilter],
    ['sf', event.serviceFilter],
    ['tf', event.tagFilter],
  ].filter(([, filter]) => filter !== '');
  const hasPayload = event.payload.length > 0;
  writer.writeMapHeader(3 + filters.length + (hasPayload ? 1 : 0));
  writer.writeString('ID');
  writer.writeString(event.id);
  writer.writeString('n');
  writer.writeString(event.name);
  if (hasPayload) {
    writer.writeString('p');
    writer.writeBytes(event.payload);
  }
  for (const [name = '', filter = ''] of filters) {
    writer.writeString(name);
    writer.writeString(filter);
  }
  writer.writeString('v');
  writer.writeUint(event.version);
  return writer.finish();
}

/** Decodes an event from gossip. @returns undefined if the bytes are no event. */
export function decodeEvent(bytes: Uint8Array, time: number): UserEvent | undefined {
  const reader = new MsgpackReader().reset(bytes);
  const event = {
    id: '',
    name: '',
    payload: new Uint8Array(0),
    nodeFilter: '',
    serviceFilter: '',
    tagFilter: '',
    version: 0,
    time,
  };
  const header = reader.readStructHeader();
  for (let index = 0; reader.hasField(header, index); index += 1) {
    switch (reader.readField(FIELDS, header, index)) {
      case 'ID':
        event.id = reader.readString();
        break;
      case 'n':
        event.name = reader.readString();
        break;
      case 'p':
        event.payload = Uint8Array.from(reader.readBytes());
        break;
      case 'nf':
        event.nodeFilter = reader.readString();
        break;
      case 'sf':
        event.serviceFilter = reader.readString();
        break;
      case 'tf':
        event.tagFilter = reader.readString();
        break;
      case 'v':
        event.version = reader.readUint(Number.MAX_SAFE_INTEGER);
        break;
      case undefined:
        break;
    }
  }
  return reader.failure === undefined && event.id !== '' ? event : undefined;
}
