import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client, reasonOf } from '../data/api';
import { useOnce, useSettled } from '../data/once';
import { linkTo } from '../data/place';
import { leaveSaved } from '../data/unsaved';
import { Field } from '../parts/controls';
import { Form } from '../parts/form';
import { Mark } from '../parts/mark';
import { orderOf, proposedSchedule, type ScheduleDraft, scheduleOf } from './schedule';

interface NewRolloutProps {
  readonly change: api.RolloutChangeDefinition & { readonly Key: string };
  readonly onClose: () => void;
}

/** Starts a rollout of one key, and opens its page. */
export function NewRollout(props: NewRolloutProps): JSX.Element {
  const { value } = useOnce((signal) => propose(props.change.Key, signal));
  return value === undefined ? (
    <p class="waiting" role="status">
      Asking the agent …
    </p>
  ) : (
    <RolloutForm {...props} {...value} />
  );
}

interface Proposal {
  readonly proposed: ScheduleDraft;
  readonly datacenters: readonly string[];
}

/** Never rejects: a token that may start a rollout may lack the rights for these reads. */
async function propose(key: string, signal: AbortSignal): Promise<Proposal> {
  const [prefixes, federation] = await Promise.all([
    client.call('GET /v1/rollout-prefixes', { signal }).catch(() => []),
    client.call('GET /v1/operator/federation', { signal }).catch(async () => {
      // This list needs no rights, but does not tell the primary. Spare the own datacenter instead.
      const names = await client.call('GET /v1/catalog/datacenters', { signal }).catch(() => []);
      return { Members: [...names].sort(), Primary: names[0] ?? '' };
    }),
  ]);
  return { proposed: proposedSchedule(key, prefixes, federation), datacenters: federation.Members };
}

function RolloutForm({
  change,
  onClose,
  proposed,
  datacenters,
}: NewRolloutProps & Proposal): JSX.Element {
  const [draft, setDraft] = useState(proposed);
  const [description, setDescription] = useState('');
  const { waves, hold } = draft;
  const send = async (isDryRun: boolean): Promise<api.StartedRollout> =>
    client.call('PUT /v1/rollout', {
      query: { 'dry-run': isDryRun },
      body: { Description: description.trim(), Changes: [change], ...scheduleOf(draft) },
    });
  const version = useSettled(JSON.stringify([draft, change.Index]));
  const { value: preview, error } = useOnce(() => send(true), version);
  const start = async (): Promise<void> => {
    leaveSaved(linkTo('rollouts', (await send(false)).ID));
  };
  return (
    <Form title="Save as rollout" verb="Start rollout" onSubmit={start} onCancel={onClose}>
      <p class="small">
        The value reaches one wave of datacenters after the other, and is rolled back if a check
        fails. A wave has names or patterns such as eu-*. All other datacenters come last.
      </p>
      <div class="fields">
        {waves.map((wave, at) => (
          <Field
            key={at}
            label={`Wave ${at + 1}`}
            isOptional={at > 0}
            suggestions={datacenters}
            value={wave}
            onChange={(text) =>
              setDraft({ hold, waves: waves.map((one, index) => (index === at ? text : one)) })
            }
          />
        ))}
        <button type="button" onClick={() => setDraft({ hold, waves: [...waves, ''] })}>
          Add a wave
        </button>
      </div>
      <div class="fields">
        <Field
          label="Hold time"
          hint="How long each wave must stay healthy."
          suggestions={['30s', '1m', '5m', '1h']}
          value={hold}
          onChange={(text) => setDraft({ waves, hold: text })}
        />
        <Field label="Description" isOptional value={description} onChange={setDescription} />
      </div>
      <div class="warnings" role="status">
        {error && <Mark tone="warning">{reasonOf(error)}</Mark>}
        {preview && (
          <p>
            Order: <strong>{orderOf(preview.Datacenters)}</strong>.
          </p>
        )}
        {preview?.Datacenters.filter(({ Status }) => Status === 'unwatched').map(
          ({ Datacenter, Reason }) => (
            <p key={Datacenter}>
              <Mark tone="warning">
                {Datacenter} cannot be watched: {Reason}
              </Mark>
            </p>
          ),
        )}
      </div>
    </Form>
  );
}
