import { labelPoll } from '@konsul/runtime/internal';
import type { Finding } from '../../core/audit.js';
import type { Member } from '../../core/member.js';
import type { Checkpoint } from '../../core/outcome-hash.js';
import { OWN_PREFIX } from '../../options.js';
import { textOfBytes } from '../../wire/json.js';
import type { Attempt, GroupLinks } from '../links.js';

/** The state of a follower's replica. */
export interface ReplicaReport {
  readonly differs: boolean;
  readonly finding?: Finding | undefined;
  /** Its outcomes differ, and a repair has failed. */
  readonly isUnrepaired: boolean;
  /** Its outcomes began to differ in a replay. */
  readonly isReplayed: boolean;
}

/** The calls by which members compare their replicas, each with its request and its answer. */
interface ReplicaCalls {
  /** To the leader: its outcome hash at an index, if it still has that. */
  checkpoint: [index: number, answer: Checkpoint | null];
  /** To the leader: runs an audit, and answers with the servers that agree. */
  audit: [nothing: null, answer: readonly string[]];
  /** From the leader: the state of a replica once it has applied an index. */
  finding: [request: { readonly index: number; readonly isFinal: boolean }, answer: ReplicaReport];
  /** From the leader: the audit at this index has shown that the replica differs. */
  invalidate: [index: number, answer: null];
  /** From the leader: catch up, repair the replica at once if need be, and say whether it agrees. */
  agree: [timeoutMs: number, answer: boolean];
  /** From a closing leader: answer once this closing member has ended its commands. */
  drained: [timeoutMs: number, answer: null];
}

export function handleReplicaCall<Name extends keyof ReplicaCalls>(
  links: GroupLinks,
  name: Name,
  handler: (request: ReplicaCalls[Name][0]) => Promise<ReplicaCalls[Name][1]>,
): void {
  links.handle(`${OWN_PREFIX}${name}`, async (_, body) =>
    Buffer.from(JSON.stringify(await handler(JSON.parse(textOfBytes(body))))),
  );
}

/** Rejects with an RpcError. */
export async function replicaCall<Name extends keyof ReplicaCalls>(
  links: GroupLinks,
  member: Member,
  [name, request]: readonly [Name, ReplicaCalls[Name][0]],
  attempt: Attempt,
): Promise<ReplicaCalls[Name][1]> {
  const body = Buffer.from(JSON.stringify(request));
  if (name === 'checkpoint' || name === 'finding') labelPoll(body);
  return JSON.parse(textOfBytes(await links.call(member, `${OWN_PREFIX}${name}`, body, attempt)));
}
