import { pick, randomBetween, seededRng, shuffle } from '@konsul/runtime/core/internal';

/** The share of processes that are never disturbed. */
const UNTOUCHED_SHARE = 1 / 3;
/**
 * Of the processes that may be disturbed at all, the largest share that is disturbed at one time.
 */
const DISTURBED_SHARE = 1 / 3;
/**
 * The range of the time from one planned disturbance to the next, which may hit another process.
 */
const PAUSE_BETWEEN_S = [1, 5];
const STOPPED_S = [0.5, 25];
const KILLED_S = [0.5, 45];
/**
 * No disturbance may last longer than this share of the whole soak. The limit matters in short
 * soaks.
 */
const LENGTH_SHARE_MAX = 1 / 4;
/**
 * After a process has returned from a disturbance, it is not disturbed again for at least this
 * long.
 */
const REST_S = 5;

/**
 * Plans all disturbances. The plan depends only on the seed, so two implementations get the same
 * one. Every disturbance ends within `durationS`.
 *
 * @returns the names of untouched processes, and the disturbances in order of their beginning.
 */
export function disturbancePlan({ seed, names, durationS }) {
  const rng = seededRng(seed);
  // Never disturb the first process: the others join it.
  const [first, ...others] = names;
  const shuffled = shuffle(rng, others);
  const untouchedCount = Math.max(1, Math.round(names.length * UNTOUCHED_SHARE));
  const untouched = [first, ...shuffled.slice(0, untouchedCount - 1)];
  const victims = shuffled.slice(untouchedCount - 1);
  const freeAtS = new Map(victims.map((name) => [name, 0]));
  const countMax = Math.max(1, Math.floor(victims.length * DISTURBED_SHARE));
  const disturbances = [];
  for (let atS = 0; ;) {
    atS += randomBetween(rng, ...PAUSE_BETWEEN_S);
    if (atS >= durationS) return { untouched, disturbances };
    const type = pick(rng, ['stop', 'kill']);
    const drawnS = randomBetween(rng, ...(type === 'stop' ? STOPPED_S : KILLED_S));
    const lengthS = Math.min(drawnS, durationS * LENGTH_SHARE_MAX);
    const free = victims.filter((name) => freeAtS.get(name) <= atS);
    const isFull = disturbances.filter(({ endS }) => endS > atS).length >= countMax;
    const name = pick(rng, free);
    if (name === undefined || isFull || atS + lengthS > durationS) continue;
    disturbances.push({ type, name, atS, endS: atS + lengthS });
    freeAtS.set(name, atS + lengthS + REST_S);
  }
}
