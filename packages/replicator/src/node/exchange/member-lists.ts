import { createHash } from 'node:crypto';
import type { Beat } from '../../core/index.js';

const DIGEST_LENGTH = 11;
const digests: WeakMap<readonly string[], string> = new WeakMap();

/** 66 bits of a SHA-256. */
export function shortDigest(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('base64').slice(0, DIGEST_LENGTH);
}

/** Stands for a list of members that both ends know. */
export function digestOfMembers(members: readonly string[]): string {
  const digest = digests.get(members) ?? shortDigest(JSON.stringify(members));
  digests.set(members, digest);
  return digest;
}

export function withMembers(beat: Beat, members: readonly string[]): Beat {
  return { ...beat, record: { ...beat.record, members } };
}

/**
 * Lists only the two ends and the primary. A bare `ReplicatorCore` that has just become the receiver's
 * leader takes that for an outdated list, whereas an empty one would deny its membership.
 */
export function shortened(beat: Beat, from: string, to: string): Beat {
  const { members, primary } = beat.record;
  const kept = members.filter((name) => name === from || name === to || name === primary);
  return kept.length === members.length ? beat : withMembers(beat, kept);
}
