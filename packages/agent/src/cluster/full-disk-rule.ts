/** A voter of the Raft group, and whether its disk is full. */
export interface VoterDisk {
  readonly id: string;
  readonly name: string;
  readonly isAlive: boolean;
  readonly isFull: boolean;
}

/**
 * Returns why a leader must refuse writes: full disks leave no majority that can store them. The
 * logs on such disks have some preallocated space left, which elections need.
 */
export function whyNoSpace(voters: readonly VoterDisk[]): string | undefined {
  const full = voters.filter(({ isFull, isAlive }) => isFull && isAlive);
  const ableCount = voters.filter(({ isFull, isAlive }) => !isFull && isAlive).length;
  if (full.length === 0 || ableCount > voters.length / 2) return undefined;
  const names = full.map(({ name }) => name).join(', ');
  return `writes are refused until there is space: the disk of the data directory is full on ${names}`;
}

/** The server to which a leader with a full disk hands over, if writes can go on there. */
export function successorFor(voters: readonly VoterDisk[], leaderId: string): string | undefined {
  const isLeaderFull = voters.some(({ id, isFull }) => id === leaderId && isFull);
  if (!isLeaderFull || whyNoSpace(voters) !== undefined) return undefined;
  return voters.find(({ isFull, isAlive }) => !isFull && isAlive)?.id;
}
