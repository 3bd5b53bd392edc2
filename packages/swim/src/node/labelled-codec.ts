import { type Label, labelMessage, wantsLabels } from '@konsul/runtime/internal';
import type { SwimCodec } from '../core/codec.js';
import type { PacketMessage, StreamMessage } from '../core/messages.js';

/**
 * Makes a codec name its packets for the simulator's page, which cannot read them once they are
 * encrypted. Outside of a simulation it returns the codec itself.
 *
 * @param nameOfPayload - names a message of the protocol on top of SWIM, without its content.
 */
export function labelledCodec(
  codec: SwimCodec,
  nameOfPayload: (payload: Uint8Array) => string = () => 'SWIM user message',
): SwimCodec {
  if (!wantsLabels()) return codec;
  const partLabels = new WeakMap<Uint8Array, Label>();
  const labelOf = (message: PacketMessage | StreamMessage): Label =>
    message.type === 'user' ? { text: nameOfPayload(message.payload) } : swimLabel(message);
  const labelled = (bytes: Uint8Array, message: StreamMessage): Uint8Array => {
    labelMessage(bytes, labelOf(message));
    return bytes;
  };
  const inSteps = codec.encodeStreamInSteps?.bind(codec);
  const wrapper: SwimCodec = {
    encodeMessage(message) {
      const part = codec.encodeMessage(message);
      partLabels.set(part, labelOf(message));
      return part;
    },
    encodePacket(parts, options) {
      const packet = codec.encodePacket(parts, options);
      for (const part of parts)
        labelMessage(packet, partLabels.get(part) ?? { text: 'SWIM update' });
      return packet;
    },
    encodeStream: (message, options) => labelled(codec.encodeStream(message, options), message),
    packetOverheadBytes: () => codec.packetOverheadBytes(),
    decodePacket: (bytes) => codec.decodePacket(bytes),
    createStreamDecoder: (side) => codec.createStreamDecoder(side),
  };
  if (codec.streamBytesMax !== undefined) wrapper.streamBytesMax = codec.streamBytesMax.bind(codec);
  if (inSteps !== undefined) {
    wrapper.encodeStreamInSteps = function* (message, options) {
      return labelled(yield* inSteps(message, options), message);
    };
  }
  return wrapper;
}

function swimLabel(message: PacketMessage | StreamMessage): Label {
  switch (message.type) {
    case 'ping':
    case 'indirect-ping':
    case 'ack':
    case 'nack':
      return { text: `SWIM ${message.type}`, kind: 'heartbeat' };
    case 'dead':
      return { text: `SWIM ${message.from === message.node ? 'left' : 'dead'} ${message.node}` };
    case 'alive':
    case 'suspect':
      return { text: `SWIM ${message.type} ${message.node}` };
    case 'push-pull':
      return message.isJoin ? { text: 'SWIM join' } : { text: 'SWIM push-pull' };
    default:
      return { text: `SWIM ${message.type}` };
  }
}
