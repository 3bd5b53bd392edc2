import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { linkTo } from '../data/place';
import { Problem } from '../parts/controls';
import { Mark } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { Difference } from './difference-list';
import { textOf, withLineEndsOf, writeOver } from './key-value';

/**
 * The page of one key: shows its value, and edits it without overwriting somebody else's change.
 */
export function KeyEditor({ name }: { readonly name: string }): JSX.Element {
  // Browsers remove `.` and `..` from a URL's path, so a request for such a key would go to another
  // route.
  if (name === '.' || name === '..') {
    return <Empty command={`konsul kv get ${name}`}>A browser cannot read this key. Run:</Empty>;
  }
  return <Key name={name} />;
}

function Key({ name }: { readonly name: string }): JSX.Element {
  // Use a stale read, which also works without a leader. That is safe, because the servers refuse a
  // write that is based on an outdated value.
  const live = useLive('GET /v1/kv/*key', { params: { key: name }, query: { stale: true } });
  const [pair] = live.value ?? [];
  return (
    <>
      <Head title={name} within={['keys', 'Keys']} live={live}>
        {name.startsWith('global/') && 'This key is global: a change reaches every datacenter.'}
      </Head>
      {pair?.Session && (
        <p class="notice">
          <Mark tone="warning" href={linkTo('sessions', pair.Session)}>
            A session has locked this key.
          </Mark>{' '}
          Its program may not expect a change.
        </p>
      )}
      {live.asOfMs > 0 && <Value name={name} present={pair} />}
    </>
  );
}

/** An unsaved edit: the entry as it was when editing began, and the edited text. */
interface Draft {
  readonly base: api.KvPair | undefined;
  readonly text: string;
}

/**
 * A write made on this page: the entry before the write, and the text that was written. In both
 * fields, undefined means that the key does not exist.
 */
interface Step {
  readonly before: api.KvPair | undefined;
  readonly text: string | undefined;
}

interface ValueProps {
  readonly name: string;
  /** The entry as it is now; undefined if the key does not exist. */
  readonly present: api.KvPair | undefined;
}

function Value({ name, present }: ValueProps): JSX.Element {
  const [draft, setDraft] = useState<Draft>();
  const [last, setLast] = useState<Step>();
  const action = useAction();
  const text = present === undefined ? '' : textOf(present);
  if (text === undefined) {
    return <Empty>The value is no text, so it is neither shown nor edited here.</Empty>;
  }
  const write = async (
    before: api.KvPair | undefined,
    next: string | undefined,
    flags?: api.Uint64,
  ): Promise<void> => {
    // Ignore a click while a write is running: a double click would send a second write, which
    // would fail because the first has changed the key.
    if (action.isBusy) return;
    await action.run(async () => {
      const rolloutId = await writeOver(name, before, { text: next, flags });
      setDraft(undefined);
      setLast({ before, text: next });
      // A write under some key prefixes starts a rollout. Go to the rollout's page, because a
      // rollout is undone differently from a plain write.
      if (rolloutId !== undefined) location.hash = linkTo('rollouts', rolloutId);
    });
  };
  // Offer undo only while the key still holds the value that we wrote, so that it cannot discard a
  // later change.
  const undoable = last !== undefined && last.text === (present && text) ? last : undefined;
  const isAwaited =
    last !== undefined && !undoable && last.before?.ModifyIndex === present?.ModifyIndex;
  return (
    <>
      {draft === undefined ? (
        <>
          {present === undefined || text === '' ? (
            <Empty>{present === undefined ? 'There is no such key.' : 'The value is empty.'}</Empty>
          ) : (
            <pre class="value">{text}</pre>
          )}
          <div class="actions">
            <button class="main" type="button" onClick={() => setDraft({ base: present, text })}>
              {present === undefined ? 'Create' : 'Edit'}
            </button>
            {present !== undefined && (
              <button
                type="button"
                disabled={action.isBusy}
                onClick={() => write(present, undefined)}
              >
                Delete
              </button>
            )}
            {undoable !== undefined && (
              <button
                type="button"
                disabled={action.isBusy}
                onClick={() =>
                  write(present, undoable.before && textOf(undoable.before), undoable.before?.Flags)
                }
              >
                Undo your last change
              </button>
            )}
            {isAwaited && (
              <span role="status">The change was accepted, and is not visible here yet.</span>
            )}
          </div>
        </>
      ) : (
        <Editor
          draft={draft}
          present={present}
          onChange={setDraft}
          onSave={() => write(draft.base, draft.text)}
        />
      )}
      <Problem action={action} />
    </>
  );
}

interface EditorProps {
  readonly draft: Draft;
  readonly present: api.KvPair | undefined;
  readonly onChange: (draft: Draft | undefined) => void;
  readonly onSave: () => Promise<void>;
}

/** The draft, and what saving it would change. */
function Editor({ draft, present, onChange, onSave }: EditorProps): JSX.Element {
  const { base, text } = draft;
  const isOvertaken = base?.ModifyIndex !== present?.ModifyIndex;
  const presentText = present === undefined ? '' : (textOf(present) ?? '');
  const maySave = !isOvertaken && (text !== presentText || present === undefined);
  const field = useRef<HTMLTextAreaElement>(null);
  useEffect(() => field.current?.focus(), []);
  return (
    <>
      <textarea
        ref={field}
        onKeyDown={({ key, ctrlKey, metaKey }) => {
          if (key === 'Enter' && (ctrlKey || metaKey) && maySave) void onSave();
        }}
        aria-label="Value"
        spellcheck={false}
        rows={Math.min(24, Math.max(6, text.split('\n').length + 1))}
        value={text}
        onInput={(event) => {
          const typed = withLineEndsOf(presentText, event.currentTarget.value);
          onChange({ base, text: typed });
        }}
      />
      {isOvertaken && (
        <p class="notice" role="alert">
          <Mark tone="warning">Somebody else has changed this key since you began.</Mark> The lines
          below compare your text with their value.{' '}
          <button type="button" onClick={() => onChange({ base: present, text })}>
            Keep my text
          </button>
        </p>
      )}
      <Difference before={presentText} after={text} />
      <div class="actions">
        <button class="main" type="button" disabled={!maySave} onClick={() => onSave()}>
          Save
        </button>
        <button type="button" onClick={() => onChange(undefined)}>
          Cancel
        </button>
      </div>
    </>
  );
}
