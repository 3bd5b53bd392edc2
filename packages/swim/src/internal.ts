// For Konsul's other packages. Any release may change these names.

export { formatAddress, parseAddress } from './core/address.js';
export { transmitLimit } from './core/broadcast-queue.js';
export { lanConfig, META_BYTES_MAX } from './core/config.js';
export { suspicionTimeoutMinMs } from './core/suspicion.js';
export * from './index.js';
export { readGossipKey } from './key-text.js';
export { keyringOf, keyringRule } from './keyring.js';
export {
  announcedAddress,
  announcedPlace,
  readAddress,
  resolveEach,
  systemLookup,
} from './node/addresses.js';
export { checkLabelChosen } from './node/check-label.js';
export { describeJoinFailures } from './node/command-result.js';
export { answerOf, vetoRule } from './node/hook-answers.js';
export { JoinLog } from './node/join-log.js';
export { labelledCodec } from './node/labelled-codec.js';
export { advertisableAddresses, announcedHost } from './node/machine-address.js';
export { createRejectionLog } from './node/rejection-log.js';
export { othersAmong, quietOnAbort, retryJoin } from './node/retry-join.js';
export { askSeeds, checkSeeds, SEED_OPTION_RULES } from './node/seeds.js';
export { SwimIo } from './node/swim-io.js';
export { RETRY_JOIN_OPTION_RULES, transportRule, tuningRule } from './option-rules.js';
export { startSimulatedSwim } from './simulated/simulated-swim.js';
export { disposableTransport } from './transport.js';
export { wireRule } from './wire/memberlist-codec.js';
export { MsgpackFields } from './wire/msgpack-fields.js';
export { MsgpackReader } from './wire/msgpack-reader.js';
export { MsgpackWriter } from './wire/msgpack-writer.js';
