// For Konsul's other packages. Any release may change these names.

export { FRAME_HEADER_BYTES, writeFrameLength } from './core/frame-decoder.js';
export { POOLING_CAPABILITY } from './core/hello.js';
export { extendedDeadlineMs } from './core/progress.js';
export { ReconnectPolicy } from './core/reconnect-policy.js';
export { PACING_CAPABILITY } from './core/transfer/transfer-frame.js';
export * from './index.js';
export { isHandlerFault } from './node/call-failure.js';
export { callMetadata } from './node/call-metadata.js';
export { callTimeoutMs } from './node/call-options.js';
export { dial } from './node/dialer.js';
export { peerNamesRule } from './node/peer-names.js';
export { REVERSE_CONNECTION_PROTOCOL } from './node/reverse-connections.js';
export type { TlsMaterial } from './node/tls-options.js';
export { serverNameOf } from './node/tls-options.js';
export { toRequest } from './node/typed-method.js';
