// For Konsul's other packages. Any release may change these names.

export { becomes, contractCase, happens, rejectsWith, settled } from './contract.js';
export { CountingMetrics } from './counting-metrics.js';
export { datagramExchangeContract } from './datagram-transport-contract.js';
export * from './index.js';
export { ManualClock } from './manual-clock.js';
export { streamExchangeContract, streamSilenceContract } from './stream-transport-contract.js';
