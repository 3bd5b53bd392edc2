/**
 * Runs both sides alternately, so that other load on the machine affects both. The side that runs
 * first alternates too. A failed run is reported and left out; with `isPaired` the other side's run
 * is left out too.
 *
 * @param sides - by name, a function that measures one run and resolves to `{ metric: number }`;
 *   undefined for a side that is missing.
 * @returns {Promise<any>} samples, by side (`ours`, `peer`) and metric.
 */
export async function takePairs({ name, runCount, sides, isPaired = false, progress = report }) {
  const present = Object.entries(sides).filter(([, measure]) => measure !== undefined);
  const samples = { ours: {}, peer: {} };
  for (let run = 0; run < runCount; run += 1) {
    const taken = [];
    for (const [side, measure] of run % 2 === 0 ? present : [...present].reverse()) {
      progress(`${name}: pair ${run + 1} of ${runCount}, ${side}`);
      try {
        taken.push([side, await measure(run)]);
      } catch (error) {
        report(`${name}: ${side} failed: ${String(error)}`);
      }
    }
    if (isPaired && taken.length < present.length) continue;
    for (const [side, metrics] of taken) collect(samples[side], metrics);
  }
  return samples;
}

/** Reports the progress of a bench, with the seconds since its start. */
export function report(text) {
  const seconds = Math.round(performance.now() / 1_000);
  process.stderr.write(`${String(seconds).padStart(5)} s  ${text}\n`);
}

function collect(into, metrics) {
  for (const [metric, value] of Object.entries(metrics)) {
    into[metric] ??= [];
    into[metric].push(...[value].flat());
  }
}
