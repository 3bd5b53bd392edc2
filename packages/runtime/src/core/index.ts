export type { Endpoint } from './endpoint.js';
export type { ProtocolCore } from './protocol-core.js';
export type { Rng } from './rng.js';
export { pick, randomBetween, randomRatio, seededRng } from './rng.js';
