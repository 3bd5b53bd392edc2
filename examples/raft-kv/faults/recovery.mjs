/**
 * Measures how long the group needs to recover. For each period without any fault, returns the time
 * from its start to the first acknowledged write. If the period has no such write, returns its
 * whole length.
 *
 * @param faults `{ beganS, endedS }` in any order.
 * @param writesS the times of acknowledgements.
 */
export function recoveryTimes(faults, writesS, durationS) {
  const sorted = [...writesS].sort((a, b) => a - b);
  return quietTimes(faults, durationS).map(([fromS, toS]) => {
    const firstS = sorted.find((atS) => atS >= fromS) ?? toS;
    return Math.min(firstS, toS) - fromS;
  });
}

/** The times between faults, in which there is no fault at all. */
function quietTimes(faults, durationS) {
  const times = [];
  let brokenUntilS = 0;
  const ordered = [...faults].sort((a, b) => a.beganS - b.beganS);
  for (const { beganS, endedS } of [...ordered, { beganS: durationS, endedS: durationS }]) {
    if (brokenUntilS > 0 && beganS > brokenUntilS) times.push([brokenUntilS, beganS]);
    brokenUntilS = Math.max(brokenUntilS, endedS);
  }
  return times;
}
