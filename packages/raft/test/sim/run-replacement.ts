import { seededRng } from '@konsul/runtime/core';
import type { PlantedBug } from '../planted/planted-bug.js';
import { conditionsOf } from './conditions.js';
import { drawFaultMix, type FaultMix } from './fault-mix.js';
import { GroupFaults } from './group-faults.js';
import { Violation } from './invariants.js';
import { Replacement } from './replacement.js';
import { checkLiveness } from './run-simulation.js';
import type { Script } from './script.js';
import { memberIds, SimulatedGroup } from './simulated-group.js';

/** The result of replacing all servers of a group. */
export interface ReplacementResult {
  readonly seed: number;
  readonly mix: FaultMix;
  /** The acts of the fault phase, as a script for reproducing and shrinking the run. */
  readonly script: Script;
  readonly violation: Violation | undefined;
  /**
   * `underFaultsCount` is the number of servers replaced during the fault phase, and
   * `replacedCount` the total.
   */
  readonly underFaultsCount: number;
  readonly replacedCount: number;
  readonly committedCount: number;
  readonly traceHash: number;
  readonly trace: readonly string[];
}

/**
 * How long the operator may take for the remaining servers after the faults have ended. It is long
 * because five new servers may each need to copy thousands of entries, one at a time.
 */
const FINISH_MS = 600_000;

/**
 * Runs one group from a seed. Every server is replaced by a new one, under load and faults. Then
 * the faults end, the last servers are replaced, and the group must recover: every member's state
 * must include everything that any server ever knew to be committed, and so everything
 * acknowledged.
 *
 * @param plantedBug a bug that the run should find.
 */
export function runReplacement(seed: number, plantedBug?: PlantedBug): ReplacementResult {
  const rng = seededRng(seed);
  const drawn = drawFaultMix(rng);
  // Only the operator changes the membership, and no disk is lost.
  const mix: FaultMix = {
    ...drawn,
    serverCount: Math.max(3, drawn.serverCount),
    safetyMs: 12_000,
    membershipRate: 0,
    wipeRate: 0,
    changeOnElectionRatio: 0,
  };
  const { serverCount, safetyMs: endMs } = mix;
  const conditions = conditionsOf(mix);
  const group = new SimulatedGroup({ seed, conditions, plantedBug });
  let replacement: Replacement | undefined;
  let underFaultsCount = 0;
  let violation: Violation | undefined;
  try {
    group.bootstrap(serverCount);
    new GroupFaults(group, mix, rng).schedule();
    replacement = new Replacement(group, group.rngFor('replacement'));
    replacement.schedule();
    group.runUntil(endMs);
    underFaultsCount = replacement.doneCount;
    group.heal();
    finish(group, replacement);
    checkLiveness(group, mix.healMs);
    checkNothingLost(group);
  } catch (error) {
    violation = error instanceof Violation ? error : new Violation('failed', String(error));
  }
  const acts = group.acts.filter(({ atMs }) => atMs <= endMs);
  return {
    seed,
    mix,
    script: { seed, serverCount, conditions, acts, endMs, healMs: 0 },
    violation,
    underFaultsCount,
    replacedCount: replacement?.doneCount ?? 0,
    committedCount: group.invariants.commitIndex,
    traceHash: group.traceHash,
    trace: group.trace,
  };
}

function finish(group: SimulatedGroup, replacement: Replacement): void {
  const deadlineMs = group.queue.nowMs + FINISH_MS;
  while (!replacement.isDone) {
    if (group.queue.nowMs >= deadlineMs) throw new Violation('I18', replacement.progress);
    group.runUntil(group.queue.nowMs + 100);
  }
}

/**
 * Checks that no committed entry is lost. It only checks that each member has applied everything
 * ever committed. That suffices, because the servers' states were already compared at every index
 * that two of them reached.
 */
function checkNothingLost(group: SimulatedGroup): void {
  const { commitIndex } = group.invariants;
  const founders = new Set([...group.servers.keys()].slice(0, group.servers.size / 2));
  const [leader] = group.leaders();
  const members = leader === undefined ? [] : memberIds(leader.core.status().configuration);
  if (members.length === 0) throw new Violation('I18', 'nobody is left');
  for (const id of members) {
    if (founders.has(id)) throw new Violation('I12', `${id} is still a member`);
    const index = group.servers.get(id)?.state.index ?? 0;
    if (index < commitIndex) throw new Violation('I7', `${id} holds ${index} of ${commitIndex}`);
  }
}
