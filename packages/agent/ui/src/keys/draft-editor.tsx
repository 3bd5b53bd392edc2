import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useOnce, useSettled } from '../data/once';
import { useUnsaved } from '../data/unsaved';
import { CodeEditor } from '../parts/code-editor';
import { Mark } from '../parts/mark';
import { NewRollout } from '../rollouts/new-rollout';
import { Difference } from './difference-list';
import { checkSyntax, FORMATS, type Format, formatOf } from './formats';
import { changeOf, isGlobal, textOf, withLineEndsOf } from './key-value';

/** An unsaved edit: the entry as it was when editing began, and the edited text. */
export interface Draft {
  readonly base: api.KvPair | undefined;
  readonly text: string;
}

interface DraftEditorProps {
  readonly name: string;
  readonly draft: Draft;
  readonly present: api.KvPair | undefined;
  readonly isSaving: boolean;
  readonly onChange: (draft: Draft | undefined) => void;
  readonly onSave: () => Promise<void>;
}

/**
 * The draft, and what saving it would change. A syntax error does not prevent saving, because the
 * format is only a guess.
 */
export function DraftEditor({
  name,
  draft,
  present,
  isSaving,
  onChange,
  onSave,
}: DraftEditorProps): JSX.Element {
  const { base, text } = draft;
  const isOvertaken = base?.ModifyIndex !== present?.ModifyIndex;
  const presentText = present === undefined ? '' : (textOf(present) ?? '');
  const maySave = !isOvertaken && !isSaving && (text !== presentText || present === undefined);
  useUnsaved(text !== presentText && text !== (base === undefined ? '' : textOf(base)));
  const [isRollingOut, setRollingOut] = useState(false);
  const [chosenFormat, setFormat] = useState<Format>();
  const format = chosenFormat ?? formatOf(name, presentText || text);
  const settled = useSettled(text);
  const { value: verdict, error } = useOnce(() => checkSyntax(format, settled), format + settled);
  const isInvalid = verdict?.kind === 'invalid';
  const field = useRef<HTMLTextAreaElement>(null);
  useLayoutEffect(() => field.current?.focus(), []);
  const saveIfValid = async (): Promise<void> => {
    // The displayed verdict may be about an earlier text.
    if (maySave && !isRollingOut && (await checkSyntax(format, text)).kind !== 'invalid')
      await onSave();
  };
  return (
    <>
      <CodeEditor
        label="Value"
        fieldRef={field}
        isInvalid={isInvalid}
        value={text}
        onChange={(typed) => onChange({ base, text: withLineEndsOf(presentText, typed) })}
        onSave={saveIfValid}
      />
      <div class="syntax">
        <select
          aria-label="Format"
          value={format}
          onChange={(event) => setFormat(event.currentTarget.value as Format)}
        >
          {FORMATS.map((one) => (
            <option key={one}>{one}</option>
          ))}
        </select>
        <span role="status">
          {error && `The syntax cannot be checked: ${error.message}`}
          {verdict?.kind === 'unchecked'
            ? verdict.text
            : verdict && <Mark tone={isInvalid ? 'warning' : 'good'}>{verdict.text}</Mark>}
        </span>
      </div>
      {isOvertaken && (
        <p class="notice" role="alert">
          <Mark tone="warning">Somebody else has changed this key since you began.</Mark> The lines
          below compare your text with their value.{' '}
          <button type="button" onClick={() => onChange({ base: present, text })}>
            Keep my text
          </button>
        </p>
      )}
      {present !== undefined && <Difference before={presentText} after={text} />}
      {isRollingOut ? (
        <NewRollout change={changeOf(name, base, text)} onClose={() => setRollingOut(false)} />
      ) : (
        <div class="actions">
          <button
            class={isInvalid ? '' : 'main'}
            type="button"
            disabled={!maySave}
            onClick={() => onSave()}
          >
            {isInvalid ? 'Save anyway' : 'Save'}
          </button>
          {isGlobal(name) && (
            <button type="button" disabled={!maySave} onClick={() => setRollingOut(true)}>
              Save as rollout
            </button>
          )}
          <button type="button" onClick={() => onChange(undefined)}>
            Cancel
          </button>
        </div>
      )}
    </>
  );
}
