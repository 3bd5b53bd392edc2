import type { MsgpackReader, MsgpackWriter } from '@konsul/swim/internal';
import type { ConflictAnswer } from '../core/messages.js';
import { BYTE_MAX, isAddress, PORT_MAX } from './field-bounds.js';
import { MESSAGE_TYPE } from './message-types.js';
import {
  bytesOrNil,
  field,
  int,
  recordOf,
  struct,
  text,
  uint,
  writeTags,
} from './msgpack-struct.js';

const version = uint(BYTE_MAX);
const members = struct({
  name: field('Name', text),
  address: field('Addr', bytesOrNil),
  port: field('Port', uint(PORT_MAX)),
  tags: field('Tags', { ...recordOf(text), write: writeTags }),
  status: field('Status', { ...uint(), read: int.read }),
  gossipMin: field('ProtocolMin', version),
  gossipMax: field('ProtocolMax', version),
  gossip: field('ProtocolCur', version),
  serfMin: field('DelegateMin', version),
  serfMax: field('DelegateMax', version),
  serf: field('DelegateCur', version),
});

/** Writes the type byte and the data about the member, or nil if it is unknown. */
export function writeConflictAnswer(
  writer: MsgpackWriter,
  answer: ConflictAnswer | 'none',
): Uint8Array {
  writer.writeByte(MESSAGE_TYPE.conflictResponse);
  if (answer === 'none') writer.writeNil();
  else writeMember(writer, answer);
  return writer.finish();
}

function writeMember(writer: MsgpackWriter, answer: ConflictAnswer): void {
  const { min: gossipMin, max: gossipMax, current: gossip } = answer.gossipVersions;
  const { min: serfMin, max: serfMax, current: serf } = answer.serfVersions;
  members.write(writer, { gossipMin, gossipMax, gossip, serfMin, serfMax, serf, ...answer });
}

/**
 * Reads the answer to a name conflict query, with its type byte. Returns `none` if the answer names
 * no member, and undefined when it is invalid.
 */
export function readConflictAnswer(
  reader: MsgpackReader,
  payload: Uint8Array,
): ConflictAnswer | 'none' | undefined {
  if (payload[0] !== MESSAGE_TYPE.conflictResponse) return undefined;
  if (reader.reset(payload, 1).tryReadNil()) return 'none';
  const answer = readMember(reader);
  if (reader.failure !== undefined) return undefined;
  return isAddress(answer.address) ? answer : 'none';
}

function readMember(reader: MsgpackReader): ConflictAnswer {
  const { gossipMin, gossipMax, gossip, serfMin, serfMax, serf, ...member } = members.read(reader);
  return {
    gossipVersions: { min: gossipMin, max: gossipMax, current: gossip },
    serfVersions: { min: serfMin, max: serfMax, current: serf },
    ...member,
  };
}
