import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client } from '../data/api';
import { useOnce, useSettled } from '../data/once';
import { useUnsaved } from '../data/unsaved';
import { Field } from '../parts/controls';
import { Form } from '../parts/form';
import { Mark } from '../parts/mark';
import { changeIntention, endsOf, keyOf } from './intention-writes';
import { Rule } from './rule';
import { unknownServiceText } from './unknown-service';

interface NewIntentionProps {
  readonly intentions: readonly api.Intention[];
  readonly onClose: () => void;
}

/** Writes an intention. An unknown service gets only a warning, since it may be registered later. */
export function NewIntention({ intentions, onClose }: NewIntentionProps): JSX.Element {
  const [source, setSource] = useState('');
  const [destination, setDestination] = useState('');
  const [description, setDescription] = useState('');
  const [action, setAction] = useState<'allow' | 'deny'>('allow');
  useUnsaved(source !== '' || destination !== '' || description !== '');
  const { value: services } = useOnce(async (signal) =>
    Object.keys(await client.call('GET /v1/catalog/services', { query: { stale: true }, signal })),
  );
  const ends = endsOf(source, destination, intentions);
  const present = intentions.find((one) => keyOf(one) === keyOf(ends));
  const warnings = [...new Set([useSettled(ends.SourceName), useSettled(ends.DestinationName)])]
    .map((name) => services && unknownServiceText(name, services))
    .filter((text) => text !== undefined);
  const save = async (): Promise<void> => {
    await changeIntention(ends, present, action, description.trim() || undefined);
    onClose();
  };
  const suggestions = ['*', ...(services ?? [])];
  return (
    <Form
      title="New intention"
      verb={present ? 'Replace' : 'Create'}
      onSubmit={save}
      onCancel={onClose}
    >
      <div class="fields">
        <Field
          label="Source"
          hint="The caller; * for all."
          suggestions={suggestions}
          value={source}
          onChange={setSource}
        />
        <Field
          label="Destination"
          hint="The called service; * for all."
          suggestions={suggestions}
          value={destination}
          onChange={setDestination}
        />
      </div>
      <fieldset>
        <legend>Rule</legend>
        <div class="actions">
          {(['allow', 'deny'] as const).map((one) => (
            <label class="choice" key={one}>
              <input
                type="radio"
                name="rule"
                checked={action === one}
                onChange={() => setAction(one)}
              />
              <Rule action={one} />
            </label>
          ))}
        </div>
      </fieldset>
      <Field label="Description" isOptional value={description} onChange={setDescription} />
      <div class="warnings" role="status">
        {warnings.map((text) => (
          <p key={text}>
            <Mark tone="warning">{text}</Mark>
          </p>
        ))}
        {present && (
          <p>
            This replaces the current rule for these services: <Rule action={present.Action} />
          </p>
        )}
      </div>
    </Form>
  );
}
