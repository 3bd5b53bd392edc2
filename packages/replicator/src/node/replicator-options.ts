import { type OptionRule, type OptionRules, option } from '@konsul/runtime/internal';
import type { ReplicatorOptions } from '../replicator.js';
import type { ElectionHost, Peers, ReplicationTarget } from '../store.js';
import { targetOf } from './replicated-store.js';

const MAY_JOIN_MISSING =
  "mayJoin is missing, and a datacenter that joins can read all data. Add mayJoin: (name) => ['berlin', 'oslo'].includes(name), " +
  'with the names of your datacenters. Or add mayJoin: () => true, so that every caller may join';
const ACKNOWLEDGEMENT_MISSING =
  "elections.acknowledgement is missing. Add acknowledgement: 'durable', so that a write resolves once no election can lose it. " +
  "Or add acknowledgement: 'primary', so that it resolves at once and a failover may lose it";

const targetRule = option.methods<ReplicationTarget>('get', 'items', 'watch', 'commit');

const electionsRule: OptionRule = (value, key) => {
  const problem = option.methods<ElectionHost>('part', 'confirmLeadership')(value, key);
  if (problem !== undefined) return problem;
  const { acknowledgement } = value as { readonly acknowledgement?: unknown };
  if (acknowledgement === undefined) return ACKNOWLEDGEMENT_MISSING;
  return option.oneOf('durable', 'primary')(acknowledgement, `${key}.acknowledgement`);
};

export const REPLICATOR_RULES: OptionRules<ReplicatorOptions> = {
  required: {
    datacenter: option.text,
    store: (value, key) => targetRule(targetOf(value as ReplicationTarget), key),
    peers: option.methods<Peers>('datacenters', 'call'),
    mayJoin: (value, key) => (value === undefined ? MAY_JOIN_MISSING : option.callback(value, key)),
  },
  optional: {
    config: option.group,
    checkItem: option.callback,
    isJoinExplicit: option.flag,
    mayBatch: option.callback,
    initialPrimary: option.text,
    hasFollowed: option.flag,
    tombstoneTtlMs: option.rule(
      'a number of at least 1000',
      (value) => typeof value === 'number' && value >= 1_000,
    ),
    elections: electionsRule,
    clock: option.clock,
    rng: option.rng,
    logger: option.logger,
    metrics: option.metrics,
  },
};
