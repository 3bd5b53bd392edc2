import { membershipOf, sealFinder, sealsOf } from '@konsul/replicator/internal';
import type { State } from '../../../../store/state.js';
import { roleOf } from '../table.js';

/** A request between two datacenters that only members of one federation may make. */
export interface MemberRequest {
  readonly from: string;
  readonly to: string;
  /** A text that identifies the request. A proof of membership is valid only for this text. */
  readonly subject: string;
}

const encoder = new TextEncoder();

/**
 * Creates proofs that this datacenter is in the same federation as the datacenter `to`. Returns an
 * empty list if it is not.
 */
export function proveMember(
  state: State,
  { from, to, subject }: MemberRequest,
): readonly Uint8Array[] {
  const { record } = roleOf(state);
  if (record?.members.includes(to) !== true) return [];
  return sealsOf(encoder.encode(subject), record.secrets, { kind: 'call', from, to });
}

/** Whether a request comes from a datacenter of the same federation. */
export function isByMember(
  state: State,
  { from, to, subject }: MemberRequest,
  seals: readonly Uint8Array[],
): boolean {
  const find = sealFinder({ content: encoder.encode(subject), seals }, { kind: 'call', from, to });
  return membershipOf(roleOf(state).record?.secrets ?? [], find) === 'member';
}
