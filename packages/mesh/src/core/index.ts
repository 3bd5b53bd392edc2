// The parts of the mesh that do no I/O: the identities in certificates, and the types of a proxy's plan.
export type { GatewayMode } from './gateway-mode.js';
export type { Identity } from './identity.js';
export { identityUri, parseIdentity } from './identity.js';
export type { Inbound, LocalPlace, Upstream, Wanted } from './proxy-plan.js';
