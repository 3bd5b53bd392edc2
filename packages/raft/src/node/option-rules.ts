import { type OptionRule, type OptionRules, option } from '@konsul/runtime/internal';
import { isServerText, textLengthMax } from '../core/membership-bounds.js';
import { refuseOption } from '../errors.js';
import type { LogStore, SnapshotStore } from '../storage/raft-storage.js';
import type { CallOptions, ChangeMembershipOptions, RaftOptions, ReadOptions } from './raft.js';
import type { RaftTransport } from './raft-transport.js';
import type { StateMachine } from './state-machine.js';

/** The rule for a server's identifier or address. */
export const serverText: OptionRule = option.rule(
  `a string of 1 to ${textLengthMax} characters`,
  (value) => typeof value === 'string' && isServerText(value),
);

const hasStateMachineMethods = option.methods<StateMachine<unknown>>(
  'apply',
  'snapshot',
  'restore',
);
/**
 * Requires the methods that a state machine must have, and checks the type of the optional ones.
 */
export const stateMachine: OptionRule = (value, key) => {
  const problem = hasStateMachineMethods(value, key);
  if (problem !== undefined) return problem;
  const { checkBackup, lastApplied } = value as StateMachine<unknown>;
  const [wrong] = Object.entries({ checkBackup, lastApplied }).filter(
    ([, method]) => method !== undefined && typeof method !== 'function',
  );
  return wrong === undefined ? undefined : option.callback(wrong[1], `${key}.${wrong[0]}`);
};

/** The rules for the options of `createRaft`; `resolveConfig` checks `config`. */
export const RAFT_OPTION_RULES: OptionRules<RaftOptions<unknown>> = {
  required: {
    id: serverText,
    address: serverText,
    logStore: option.methods<LogStore>('open', 'append', 'read', 'compact', 'close'),
    snapshotStore: option.methods<SnapshotStore>('create', 'list', 'open', 'prune'),
    stateMachine,
    transport: option.methods<RaftTransport>(
      'start',
      'setPeers',
      'send',
      'flush',
      'sendSnapshot',
      'close',
    ),
  },
  optional: {
    config: option.group,
    clock: option.clock,
    rng: option.rng,
    logger: option.logger,
    areOutagesLogged: option.flag,
    metrics: option.metrics,
  },
};

const signal = option.methods<AbortSignal>('addEventListener', 'removeEventListener');

export const CALL_RULES: OptionRules<CallOptions> = { required: {}, optional: { signal } };

export const READ_RULES: OptionRules<ReadOptions> = {
  required: {},
  optional: { signal, consistency: option.oneOf('linearizable', 'lease', 'stale') },
};

export const CHANGE_RULES: OptionRules<ChangeMembershipOptions> = {
  required: {},
  optional: { signal, expectedConfigurationIndex: option.integer(0, Number.MAX_SAFE_INTEGER) },
};

/**
 * Refuses stores and a transport that were made for another server: peers would refuse a node that
 * introduces itself by a wrong identifier.
 *
 * @throws RaftError INVALID_CONFIG naming both.
 */
export function refuseForeignParts(options: RaftOptions<unknown>): void {
  for (const key of ['logStore', 'snapshotStore', 'transport'] as const) {
    const { nodeId = options.id } = options[key];
    if (nodeId !== options.id) {
      refuseOption(`${key} must be made for the id ${options.id}; its nodeId is ${nodeId}`);
    }
  }
}
