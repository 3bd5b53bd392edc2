import type { ElectionStatus } from '@konsul/replicator/core';

/**
 * Why a restore in this datacenter would stop global writes; undefined if it would not. A restore
 * takes the datacenter's vote, and only a majority without that vote can give it back.
 */
export function restoreBlocker(
  datacenter: string,
  election: ElectionStatus | undefined,
): string | undefined {
  const { voters = [] } = election ?? {};
  const others = voters.filter((voter) => voter.datacenter !== datacenter);
  const missing = others.filter(({ isHeard }) => !isHeard).map((voter) => voter.datacenter);
  const heardCount = others.length - missing.length;
  // With fewer, the majority is lost already, and the restore may be part of the recovery.
  const isDecisive = heardCount === Math.floor(voters.length / 2);
  if (others.length === voters.length || missing.length === 0 || !isDecisive) return undefined;
  return `${datacenter} cannot vote for a primary after a restore, and there is no answer from ${missing.join(', ')}, so global writes would stop in all datacenters; wait until "konsul datacenter list" shows every voter, or restore with -force (?force)`;
}
