import { pick, randomBetween, randomRatio, seededRng } from '@konsul/runtime/core';

/** There are no faults at the beginning and at the end, so that all servers can work. */
const QUIET_S = 1.5;
const GAP_S = [0.3, 6];
const LENGTH_S = [0.4, 4];
/** The share of faults whose victim is the present leader. */
const LEADER_SHARE = 0.6;
const PROCESS_FAULTS = ['kill', 'kill', 'kill', 'pause', 'pause', 'pause', 'kill-all', 'pause-all'];
/**
 * `isolate`: no messages to or from the victim. `mute`: no messages from the victim. `deafen`: no
 * messages to the victim. `part`: no messages between the victim and one other server, while the
 * remaining servers reach both.
 */
const NETWORK_FAULTS = ['isolate', 'isolate', 'mute', 'deafen', 'part'];

/**
 * Plans all faults from the seed. At any time there is at most one process fault and one network
 * fault; the two may overlap. All faults have ended at `durationS`.
 *
 * A fault's victim is either `leader`, meaning the server that leads when the fault begins, or a
 * random number from 0 to 1 that selects one of the current servers. A partition either delays all
 * messages until it ends, or breaks the connections (`isBroken`).
 */
export function faultPlan({ seed, durationS }) {
  const rng = seededRng(seed);
  // The first partition isolates a leader that clients still reach. It reveals stale reads.
  const first = { ...fault(rng, ['isolate']), victim: 'leader', isBroken: false };
  const firstS = Math.min(3, durationS / 4);
  const network = [{ ...first, atS: QUIET_S, endS: QUIET_S + firstS }];
  fill(rng, { lane: network, types: NETWORK_FAULTS, durationS });
  const processes = fill(rng, { lane: [], types: PROCESS_FAULTS, durationS });
  return [...network, ...processes].sort((a, b) => a.atS - b.atS);
}

function fill(rng, { lane, types, durationS }) {
  for (;;) {
    // Process faults begin later, so that none of them overlaps the first partition.
    const freeAtS = lane.at(-1)?.endS ?? QUIET_S + 3;
    const atS = freeAtS + randomBetween(rng, ...GAP_S);
    const endS = atS + randomBetween(rng, ...LENGTH_S);
    if (endS > durationS - QUIET_S) return lane;
    lane.push({ ...fault(rng, types), atS, endS });
  }
}

function fault(rng, types) {
  return {
    type: pick(rng, types),
    victim: randomRatio(rng) < LEADER_SHARE ? 'leader' : randomRatio(rng),
    otherLot: randomRatio(rng),
    isBroken: randomRatio(rng) < 0.3,
  };
}
