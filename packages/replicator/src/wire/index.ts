// Codecs for hosts. A host that stores the role in its replicated state needs the codecs of
// commands and records. A host that checks callers needs those of messages.

export type { Codec, Malformed } from '@konsul/rpc/protobuf';
export { isMalformed } from '@konsul/rpc/protobuf';
export { commandCodec } from './command-codec.js';
export { messageCodec } from './message-codec.js';
export { roleCodec } from './role-codec.js';
