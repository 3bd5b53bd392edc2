import {
  checkOptions,
  createSystemRng,
  hostOutputs,
  systemClock,
  withoutUndefined,
} from '@konsul/runtime/internal';
import { resolveConfig } from '../config.js';
import { refuseOption } from '../errors.js';
import { RAFT_OPTION_RULES, refuseForeignParts } from './option-rules.js';
import type { RaftOptions, RaftServer } from './raft.js';
import { RaftNode } from './raft-node.js';

/**
 * Creates one server of a Raft group. It does nothing before `start`.
 *
 * @throws RaftError INVALID_CONFIG
 */
export function createRaft<Result>(options: RaftOptions<Result>): RaftServer<Result> {
  checkOptions(options, RAFT_OPTION_RULES, refuseOption);
  refuseForeignParts(options);
  return new RaftNode({
    clock: systemClock,
    rng: createSystemRng(),
    ...withoutUndefined(options),
    ...hostOutputs(options),
    settings: resolveConfig(options.config),
  });
}
