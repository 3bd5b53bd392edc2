import type { Message } from './messages.js';
import type { FederationRecord } from './record.js';
import type { RoleState } from './role-state.js';

/**
 * Removes the secrets of a federation from a message, unless it is a call to a member. Answers
 * contain no secrets, since a caller may use any name. Only `joined` reveals them, to a new member.
 */
export function withoutSecrets<Sent extends Message>(message: Sent, calledMember?: string): Sent {
  if (message.type !== 'beat' && message.type !== 'ask') return message;
  const { record } = message;
  if (calledMember !== undefined && record.members.includes(calledMember)) return message;
  return { ...message, record: { ...record, secrets: [] } };
}

/**
 * The secrets with which a message is sealed, to prove that its sender is a member; an empty list:
 * it needs no proof.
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
export type Standing = 'member' | 'ahead' | 'behind' | 'stranger';

/**
 * Finds out who has sent a message, by comparing its seals with the reader's secrets.
 *
 * @param placeOfSeal Returns the place of the seal for a secret among those of the message; a
 * negative number: there is none.
 */
export function standingOf(
  secrets: readonly string[],
  placeOfSeal: (secret: string) => number,
): Standing {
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
   * Whether this datacenter becomes a member only by `join`, and ignores claims of other
   * datacenters that it is one.
   */
  readonly isJoinExplicit: boolean;
}

/**
 * Decides how to treat a message. Without proof of membership, its sender counts as a member of
 * another federation, whatever the message says.
 *
 * @returns the message to handle; undefined: ignore the message, and do not answer.
 */
export function heardAs<Heard extends Message>(
  message: Heard,
  { state: { record }, isJoinExplicit }: Reader,
  placeOfSeal: (secret: string) => number,
): Heard | undefined {
  if (isOpenToAll(message)) return message;
  if (record === undefined) {
    if (message.type !== 'beat' && message.type !== 'ask') return message;
    // A member that lost its data has no record by which to recognise its own federation, so it
    // trusts a sender that proves the secret in its own message, unless joins must be explicit.
    const isBelieved = !isJoinExplicit && placeOfSeal(message.record.secrets[0] ?? '') === 0;
    return isBelieved ? message : withoutSecrets(message);
  }
  const standing = standingOf(record.secrets, placeOfSeal);
  if (standing === 'behind') return undefined;
  const isStranger = standing === 'stranger';
  switch (message.type) {
    case 'beat':
    case 'ask': {
      if (isStranger) return { ...message, record: { ...message.record, id: '', secrets: [] } };
      if (standing === 'ahead') return message;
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
 * Whether the sender of a message needs the right to join instead of a secret, since it belongs to
 * no federation yet.
 */
export function isByGuest(message: Message): boolean {
  return message.type === 'join' || (message.type === 'pull' && message.isPreview === true);
}

function isOpenToAll(message: Message): boolean {
  return message.type === 'joined' || message.type === 'stranger' || isByGuest(message);
}
