import type { HandshakeCodec, Hello, HelloRefusal, PeerIdentity } from '../core/hello.js';
import { isMalformed, messageCodec, text, texts } from '../protobuf/index.js';
import { strictCodec } from '../protobuf/message.js';
import { maybeNested, small } from '../protobuf/message-fields.js';

/** The most capabilities of a peer; a hello with more is malformed. */
const CAPABILITY_COUNT_MAX = 64;

type Refusal = Omit<HelloRefusal, 'type'>;
type Ack = PeerIdentity & { readonly version: number; readonly error?: Refusal | undefined };

const hellos = strictCodec(
  messageCodec<Hello>({
    protocol: text(1),
    versionMin: small(2),
    versionMax: small(3),
    capabilities: texts(4),
    datacenter: text(5),
    area: text(6),
    nodeName: text(7),
    nodeId: text(8),
    frameBytesMax: small(9),
  }),
);
const refusal = maybeNested(7, messageCodec<Refusal>({ code: text(1), message: text(2) }));
const refusals = messageCodec({ error: refusal });
const acks = strictCodec(
  messageCodec<Ack>({
    version: small(1),
    capabilities: texts(2),
    datacenter: text(3),
    nodeName: text(4),
    nodeId: text(5),
    frameBytesMax: small(6),
    error: refusal,
  }),
);

/** Encodes the handshake as protobuf, see `proto/rpc.proto`. */
export const handshakeCodec: HandshakeCodec = {
  encodeHello: hellos.encode,
  decodeHello(payload) {
    const hello = hellos.decode(payload);
    return isMalformed(hello) || !isValid(hello) || hello.protocol === '' ? undefined : hello;
  },
  encodeHelloAck: (ack) =>
    ack.type === 'refused' ? refusals.encode({ error: ack }) : acks.encode(ack),
  decodeHelloAck(payload) {
    const decoded = acks.decode(payload);
    if (isMalformed(decoded)) return undefined;
    const { error, ...ack } = decoded;
    if (error !== undefined) return { type: 'refused', ...error };
    return isValid(ack) && ack.version !== 0 ? { type: 'accepted', ...ack } : undefined;
  },
};

function isValid({ capabilities, frameBytesMax }: PeerIdentity): boolean {
  return capabilities.length <= CAPABILITY_COUNT_MAX && frameBytesMax !== 0;
}
