import { HOLD_MS_MAX, PATTERNS_MAX, WAVES_MAX } from './limits.js';
import { isActive, type RolloutRecord, type Schedule, type Wave } from './model.js';

const PATTERN = /^[a-z0-9_.*-]{1,128}$/;

/** Whether a datacenter's name matches a pattern, in which `*` stands for any text. */
export function matches(pattern: string, name: string): boolean {
  const [first = '', ...parts] = pattern.split('*');
  const last = parts.pop();
  if (last === undefined) return name === pattern;
  if (!name.startsWith(first)) return false;
  let at = first.length;
  for (const part of parts) {
    const found = name.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return name.length - last.length >= at && name.endsWith(last);
}

/** The number of the first wave that names a datacenter, counted from 1; 0: no wave does. */
export function waveOf(waves: readonly Pick<Wave, 'patterns'>[], datacenter: string): number {
  return 1 + waves.findIndex(({ patterns }) => patterns.some((one) => matches(one, datacenter)));
}

/** Whether a rollout has not ended, and one of its open waves names a datacenter. */
export function hasReached(rollout: RolloutRecord, datacenter: string): boolean {
  const wave = waveOf(rollout.waves, datacenter);
  return isActive(rollout) && wave > 0 && wave <= rollout.openWaveCount;
}

/**
 * The waves of a new rollout. A last wave for all other datacenters is added if it is missing, so
 * that every datacenter belongs to a wave.
 */
export function wavesOf({ waves }: Pick<Schedule, 'waves'>): readonly Wave[] {
  const all = waves.at(-1)?.includes('*') === true ? waves : [...waves, ['*']];
  return all.map((patterns) => ({ patterns, openedAtMs: 0, watched: [], unwatched: [] }));
}

/**
 * Validates a schedule, regardless of the federation's members. Returns the problem, or undefined
 * if the schedule is valid.
 */
export function scheduleProblem({ waves, holdMs }: Schedule): string | undefined {
  const patterns = waves.flat();
  if (waves.length === 0)
    return 'a rollout needs at least one wave: give -wave, or Waves in the API';
  if (waves.length > WAVES_MAX) return `${waves.length} waves are more than ${WAVES_MAX}`;
  if (waves.some((wave) => wave.length === 0)) return 'a wave must name at least one datacenter';
  if (patterns.length > PATTERNS_MAX) {
    return `the waves have ${patterns.length} names and patterns, more than ${PATTERNS_MAX}`;
  }
  const invalid = patterns.find((pattern) => !PATTERN.test(pattern));
  if (invalid !== undefined) {
    return `${JSON.stringify(invalid.slice(0, 128))} is no name of a datacenter, and no pattern with *`;
  }
  return holdMs > HOLD_MS_MAX ? 'the hold time must be at most 168h' : undefined;
}

/**
 * Checks a schedule against the members of a federation. Returns the problem, or undefined if there
 * is none. An unknown name is refused as a likely typo, because the intended datacenter would
 * otherwise get the rollout only in the last wave.
 */
export function membersProblem(
  { waves }: Pick<Schedule, 'waves'>,
  members: readonly string[],
): string | undefined {
  const unknown = waves.flat().find((pattern) => !members.some((name) => matches(pattern, name)));
  if (unknown !== undefined) {
    return `"${unknown}" matches no datacenter of the federation, which has ${members.join(', ')}`;
  }
  const planned = waves.map((patterns) => ({ patterns }));
  const used = new Set(members.map((name) => waveOf(planned, name)));
  const empty = waves.findIndex((patterns, at) => !used.has(at + 1) && !patterns.includes('*'));
  return empty < 0 ? undefined : `wave ${empty + 1} only names datacenters of earlier waves`;
}
