import type * as api from '@konsul/client/api';
import type { Tone } from '../parts/mark';

export function isActive({ State }: Pick<api.Rollout, 'State'>): boolean {
  return State === 'open' || State === 'paused';
}

/** The description of a rollout, or else the names of the items that it changes. */
export function titleOf({
  Description,
  Changes,
}: Pick<api.Rollout, 'Description' | 'Changes'>): string {
  const more = Changes.length > 1 ? ` and ${Changes.length - 1} more` : '';
  return Description || `${Changes[0]?.Name ?? 'nothing'}${more}`;
}

const TONES: Partial<Record<api.RolloutState, Tone>> = {
  halted: 'bad',
  paused: 'warning',
  done: 'good',
};

export function toneOfState({ State }: Pick<api.Rollout, 'State'>): Tone {
  return TONES[State] ?? 'quiet';
}

/** The state with the wave that it has reached: `halted at wave 1 of 3`. */
export function stateOf({
  State,
  Wave,
  Waves,
}: Pick<api.Rollout, 'State' | 'Wave' | 'Waves'>): string {
  if (State === 'done' || State === 'reverted') return State;
  return Wave === 0
    ? `${State} before its first wave`
    : `${State} at wave ${Wave} of ${Waves.length}`;
}

const MEANINGS: Partial<Record<api.RolloutState, string>> = {
  paused: 'No further wave opens. The open waves keep the new values while their checks pass.',
  done: 'All datacenters have the new values.',
  halted: 'It was rolled back automatically: all datacenters have the old values.',
  aborted: 'An operator rolled it back: all datacenters have the old values.',
  reverted: 'An operator wrote the old values back after its end.',
};

/** A duration of the API without fractions and trailing zeros: `1h0m0s` becomes `1h`. */
export function durationOf(text: string): string {
  return text.replace(/\.\d+(?=m?s$)/, '').replace(/(?<=[hm])(0m)?0s$/, '');
}

/** The meaning of a rollout's state for the datacenters. */
export function meaningOf({ State, Hold }: Pick<api.Rollout, 'State' | 'Hold'>): string {
  return (
    MEANINGS[State] ??
    `Each wave must stay healthy for ${durationOf(Hold)} before the rollout continues.`
  );
}
