// For both sides of a connection: the identities of peers, the frames on the wire, and errors.

export type { Hello, PeerIdentity, ProtocolName } from './core/hello.js';
export type { CallMetadata } from './core/metadata.js';
export type { CallProgress } from './core/progress.js';
export type { ReconnectPolicyOptions } from './core/reconnect-policy.js';
export type { RemoteFailure, RpcErrorCode, RpcErrorOptions } from './errors.js';
export { isRpcError, RpcError } from './errors.js';
export type { IdentityOptions } from './identity.js';
// For the side that accepts connections and answers calls.
export type { Body, BodyCodec } from './node/body.js';
export type { PeerContact } from './node/call-channel.js';
export type { CallContext, MethodHandler, RpcHandler } from './node/call-context.js';
export { type MethodErrorOptions, methodError } from './node/call-failure.js';
// For the side that opens connections and makes calls.
export { createConnectionPool } from './node/connection-pool.js';
export type { DialledConnection, Peer } from './node/dialer.js';
export type { CallOptions, StreamingCallOptions, TransferOptions } from './node/outgoing-call.js';
export type { GatewayFinder, Gateways } from './node/peer-paths.js';
export type { ConnectionOptions, ConnectionPool, TypedConnectionPool } from './node/pool.js';
export type { PoolOptions } from './node/pool-options.js';
export type { PooledStream } from './node/pooled-stream.js';
export type { PortListener } from './node/port-listener.js';
export { createPortListener } from './node/port-listener.js';
export type { PortListenerOptions } from './node/port-options.js';
export type {
  AcceptedConnection,
  ConnectionHandler,
  ProtocolRoute,
} from './node/protocol-route.js';
export type { ProtocolStreamTransportOptions } from './node/protocol-stream-transport.js';
export { createProtocolStreamTransport } from './node/protocol-stream-transport.js';
export type { ReverseConnections } from './node/reverse-connections.js';
export type { RpcServer, RpcServerOptions } from './node/rpc-server.js';
export { createRpcServer } from './node/rpc-server.js';
export type { TlsChecks, TlsCredentials, TlsTrust } from './node/tls-options.js';
export { createTlsCredentials } from './node/tls-options.js';
export type { DatacenterTraffic } from './node/traffic.js';
export type {
  BodyFormat,
  DefinedMethod,
  MethodOptions,
  ReceivedBody,
  SentBody,
  TypedMethod,
} from './node/typed-method.js';
export { defineMethod } from './node/typed-method.js';
