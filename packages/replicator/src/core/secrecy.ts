import type { Message } from './messages.js';
import type { FederationRecord } from './record.js';
import type { RoleState } from './role-state.js';

/**
 * Removes the secrets of a federation from a message, unless it is a call to a member. Answers
 * contain no secrets, since a caller can claim any name. The only exception is the `joined` answer,
 * which gives them to a new member.
 */
export function withoutSecrets<Sent extends Message>(message: Sent, calledMember?: string): Sent {
  if (message.type !== 'beat' && message.type !== 'ask') return message;
  const { record } = message;
  if (calledMember !== undefined && record.members.includes(calledMember)) return message;
  return { ...message, record: { ...record, secrets: [] } };
}

/**
 * The secrets with which to sign (seal) a message, to prove that its sender is a member. The list
 * is empty if the message needs no proof.
 */
export function sealingSecrets(
  message: Message,
  record: FederationRecord | undefined,
): readonly string[] {
  switch (message.type) {
    case 'join':
    case 'joined':
    case 'stranger':
      return [];
    case 'beat':
    case 'ask':
      return message.record.secrets;
    default:
      return record?.secrets ?? [];
  }
}

/**
 * The relation of a message's sender to the reader's federation.
 *
 * - `member`: the sender knows the present secret.
 * - `ahead`: it also knows a newer one. A datacenter was removed, and the reader has not learned of
 * it.
 * - `behind`: it has not learned of a removal, or is the removed datacenter itself.
 * - `stranger`: it shares no secret, or its federation was divided from the reader's.
 */
export type Membership = 'member' | 'ahead' | 'behind' | 'stranger';

/**
 * Classifies the sender of a message by checking the message's seals (HMACs) against the reader's
 * secrets.
 *
 * @param placeOfSeal Returns the position, among the message's seals, of the one made with a
 * secret; negative if there is none.
 */
export function membershipOf(
  secrets: readonly string[],
  placeOfSeal: (secret: string) => number,
): Membership {
  for (const [at, secret] of secrets.entries()) {
    const place = placeOfSeal(secret);
    if (place < 0) continue;
    if (at === 0) return place === 0 ? 'member' : 'ahead';
    return place === 0 ? 'behind' : 'stranger';
  }
  return 'stranger';
}

export interface Reader {
  readonly state: Pick<RoleState, 'record'>;
  /**
   * If true, this datacenter becomes a member only by `join`. It ignores other datacenters that
   * merely list it as a member.
   */
  readonly isJoinExplicit: boolean;
}

/**
 * Decides how to treat a received message. Without proof of membership, its sender counts as a
 * member of another federation, whatever the message says.
 *
 * @returns the message to handle, or undefined if it must be ignored and not answered.
 */
export function heardAs<Heard extends Message>(
  message: Heard,
  { state: { record }, isJoinExplicit }: Reader,
  placeOfSeal: (secret: string) => number,
): Heard | undefined {
  if (isOpenToAll(message)) return message;
  if (record === undefined) {
    if (message.type !== 'beat' && message.type !== 'ask') return message;
    // A member that lost its data has no secrets with which to verify the sender. So it trusts a
    // message whose seal was made with the newest secret that the message itself carries, unless
    // `isJoinExplicit` is set.
    const isBelieved = !isJoinExplicit && placeOfSeal(message.record.secrets[0] ?? '') === 0;
    return isBelieved ? message : withoutSecrets(message);
  }
  const membership = membershipOf(record.secrets, placeOfSeal);
  if (membership === 'behind') return undefined;
  const isStranger = membership === 'stranger';
  switch (message.type) {
    case 'beat':
    case 'ask': {
      if (isStranger) return { ...message, record: { ...message.record, id: '', secrets: [] } };
      if (membership === 'ahead') return message;
      return { ...message, record: { ...message.record, secrets: record.secrets } };
    }
    case 'pull':
    case 'prove':
      return isStranger ? { ...message, federation: '' } : message;
    default:
      return isStranger ? undefined : message;
  }
}

/**
 * Removes the election group from a message, for a datacenter whose log cannot store it. Such a
 * datacenter follows every higher claim, as releases without elections do.
 */
export function withoutGroup<Heard extends Message>(message: Heard): Heard {
  if (!('record' in message) || message.record.group === undefined) return message;
  const { group: _, ...record } = message.record;
  return { ...message, record };
}

/**
 * Whether a message is a join or the preview of one. Its sender is not a member yet, so it needs
 * permission to join instead of a secret.
 */
export function isByGuest(message: Message): boolean {
  return message.type === 'join' || (message.type === 'pull' && message.isPreview === true);
}

function isOpenToAll(message: Message): boolean {
  return message.type === 'joined' || message.type === 'stranger' || isByGuest(message);
}
