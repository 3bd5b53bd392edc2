import { isRpcError } from '@konsul/rpc';
import { errorCodesOf } from '@konsul/runtime/internal';
import { isSerfError } from '@konsul/serf';
import { NothingFound } from '../../../../cluster/finding-pool.js';
import { isAreaMissing, joinCodes, joinReasons } from '../../../../cluster/gossip/join-reason.js';
import { causeOfCodes, causeOfFailure } from '../../../links/reach/server/cause-of-failure.js';
import type { LinkFailure } from '../findings.js';

/** Finds the cause of a failed connection, call or join by its codes. */
export function linkFailure(error: unknown): LinkFailure {
  if (error instanceof NothingFound) return { cause: 'nothing-found', detail: error.message };
  const detail = textOf(error);
  const ofJoins = joinCodes(error);
  if (isAreaMissing(ofJoins)) return { cause: 'area-missing', detail };
  const cause = ofJoins.length > 0 ? causeOfCodes(ofJoins) : causeOfFailure(error);
  const isClosedAfterHello = [...ofJoins, ...errorCodesOf(error)].includes('CLOSED_AFTER_HELLO');
  return { cause, detail, ...(isClosedAfterHello && { isClosedAfterHello }) };
}

/** Whether a port has ended a connection without a word that only a server would say. */
export function isUnanswered(error: unknown, usesTls: boolean): boolean {
  const codes = [...joinCodes(error), ...errorCodesOf(error)];
  if (codes.includes('NO_TLS') || codes.includes('ERR_SSL_WRONG_VERSION_NUMBER')) return true;
  return !usesTls && linkFailure(error).cause === 'interrupted';
}

/** The failure of a member that has announced the loss of its address. */
export function lostAddress(address: string): LinkFailure {
  return { cause: 'address-lost', detail: `its agent has announced the loss of ${address}` };
}

/** The failure of a new connection to a server that answers over an open one. */
export function despiteCalls(failure: LinkFailure): LinkFailure {
  const seen =
    'calls over an open connection pass, so limits.rpc_max_conns_per_client there may be too low';
  return { ...failure, detail: `${failure.detail}; ${seen}` };
}

/** A pool that backs off repeats the error of its last dial, which says nothing about the present. */
export function isOverloadedAtPresent(error: unknown): boolean {
  if (isRpcError(error) && error.code === 'DIAL_FAILED') return false;
  return linkFailure(error).cause === 'overloaded';
}

function textOf(error: unknown): string {
  if (isRpcError(error)) return error.remote?.message ?? error.detail;
  return isSerfError(error) ? joinReasons(error) : String(error);
}
