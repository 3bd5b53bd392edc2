import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { client } from '../data/api';
import { useOnce, useRound } from '../data/once';
import { momentOf } from '../data/words';
import { Mark, type Tone } from '../parts/mark';
import { durationOf, isActive } from './rollout-answer';

/**
 * The polling interval. It is longer than the time that the agent waits for the reports of other
 * datacenters.
 */
const POLL_MS = 3000;

/** The waves of a rollout. While it is active, each of their datacenters reports its state. */
export function Waves({ rollout }: { readonly rollout: api.Rollout }): JSX.Element {
  const isPolled = isActive(rollout);
  const round = useRound(POLL_MS, isPolled);
  const version = `${rollout.ID} ${round} ${rollout.State} ${rollout.Wave}`;
  const { value: reports = [] } = useOnce(
    (signal) =>
      client.call('GET /v1/rollout/:id/datacenters', { params: { id: rollout.ID }, signal }),
    version,
  );
  return (
    <section>
      <h2>Waves</h2>
      <ol class="causes">
        {rollout.Waves.map((wave, at) => {
          const [tone, state] = stateOfWave(rollout, at + 1);
          const notes = isPolled
            ? reports.filter(({ Wave }) => Wave === at + 1).map(reportText)
            : endNotes(wave);
          return (
            <li key={at}>
              <h3>
                <Mark tone={tone}>
                  Wave {at + 1} (
                  {wave.Datacenters.map((name) => (name === '*' ? 'all others' : name)).join(', ')}
                  ): {state}
                </Mark>
                {wave.OpenedAt !== null && (
                  <time dateTime={wave.OpenedAt}>opened {momentOf(wave.OpenedAt)}</time>
                )}
              </h3>
              {notes.map((note) => (
                <p key={note}>{note}</p>
              ))}
            </li>
          );
        })}
      </ol>
    </section>
  );
}

/** @param number - the number of the wave, from 1. */
export function stateOfWave(
  { State, Wave: openCount }: Pick<api.Rollout, 'State' | 'Wave'>,
  number: number,
): readonly [Tone, string] {
  if (State === 'done') return ['good', 'done'];
  if (number > openCount) return ['quiet', isActive({ State }) ? 'waits' : 'never opened'];
  if (isActive({ State })) return ['good', number < openCount ? 'passed' : 'has the new values'];
  return [State === 'halted' && number === openCount ? 'bad' : 'quiet', 'rolled back'];
}

function reportText({ Datacenter, Status, Reason, HealthyFor }: api.RolloutDatacenter): string {
  switch (Status) {
    case 'showing':
      return `${Datacenter} has been healthy for ${durationOf(HealthyFor ?? '0s')}. ${Reason}`;
    case 'taken-back':
      return `${Datacenter} rolled the change back: ${Reason}`;
    case 'unwatched':
      return `${Datacenter} is not watched: ${Reason}`;
    default:
      return `${Datacenter} has the old values.`;
  }
}

function endNotes({ Watched, Unwatched }: api.RolloutWave): readonly string[] {
  return [
    ...(Watched.length === 0 ? [] : [`Watched: ${Watched.join(', ')}.`]),
    ...Unwatched.map(({ Datacenter, Reason }) => `${Datacenter} was not watched: ${Reason}`),
  ];
}
