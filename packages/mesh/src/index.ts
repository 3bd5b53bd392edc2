// Connects services over mutual TLS, and enforces intentions (the rules on which service may call
// which). Also exports the sidecar proxy and the gateway between datacenters.
export type { Place, ProxyPlan } from './core/proxy-plan.js';
export type { MeshErrorCode } from './errors.js';
export { isMeshError, MeshError } from './errors.js';
export type { ConnectOptions, ServeOptions } from './node/call-options.js';
export { connectService } from './node/connect-service.js';
export type { GatewayOptions } from './node/gateway.js';
export { Gateway } from './node/gateway.js';
export type { MeshOptions, MeshWorld } from './node/mesh-world.js';
export type { ServedService } from './node/serve-as.js';
export { serveAs } from './node/serve-as.js';
export type { Caller } from './node/service-listener.js';
export type { SidecarProxyOptions } from './node/sidecar-proxy.js';
export { SidecarProxy } from './node/sidecar-proxy.js';
