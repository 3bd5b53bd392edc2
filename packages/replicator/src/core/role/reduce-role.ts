import { RoleChange, type RoleContext, type RoleOutcome } from '../role-change.js';
import type { RoleCommand, RoleRefusal } from '../role-command.js';
import type { RoleState } from '../role-state.js';
import { applyElection } from './electing.js';
import { hear } from './hearing.js';
import { admit, coldStart, found, join, remove, restore } from './membership.js';
import { settleHome } from './moving-home.js';
import { reap, settle } from './settling.js';
import { freeze, handOver, promote, thaw } from './switching.js';
import { applyAnswer, mergeAnswer } from './taking-over.js';
import { write } from './writing.js';

/**
 * Applies one command to the role of a datacenter. The function is pure: the same state, command
 * and context give the same outcome on every server. Only the outcome contains the changes.
 */
export function reduceRole(
  state: RoleState,
  command: RoleCommand,
  context: RoleContext,
): RoleOutcome {
  const change = new RoleChange(state, command, context);
  change.refusal = apply(change);
  settleHome(change, state);
  return change;
}

/** Whether an outcome must be committed. One that only contains a reply need not be. */
export function isChange(outcome: RoleOutcome, before: RoleState): boolean {
  const { state, changes, cleared, setAside } = outcome;
  return state !== before || changes.size > 0 || cleared.length > 0 || setAside.length > 0;
}

function apply(change: RoleChange): RoleRefusal | undefined {
  const { action } = change.command;
  switch (action.type) {
    case 'found':
      return found(change, action);
    case 'admit':
      return admit(change, action);
    case 'join':
      return join(change, action);
    case 'remove':
      return remove(change, action);
    case 'hear':
      return hear(change, action.from, action.message);
    case 'promote':
      return promote(change, action);
    case 'freeze':
      return freeze(change, action);
    case 'thaw':
      thaw(change, action);
      return undefined;
    case 'hand-over':
      return handOver(change, action);
    case 'write':
      return write(change, action);
    case 'apply':
      return applyAnswer(change, action);
    case 'merge':
      return mergeAnswer(change, action);
    case 'cold-start':
      coldStart(change);
      return undefined;
    case 'restore':
      restore(change, action);
      return undefined;
    case 'reap':
      reap(change, action.keys);
      return undefined;
    case 'settle':
      return settle(change, action);
    default:
      return applyElection(change, action);
  }
}
