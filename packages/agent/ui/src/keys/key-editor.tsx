import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { linkTo } from '../data/place';
import { leaveSaved } from '../data/unsaved';
import { Problem } from '../parts/controls';
import { Mark } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { type Draft, DraftEditor } from './draft-editor';
import { FolderPath } from './folder-path';
import { isGlobal, textOf, writeOver } from './key-value';

interface KeyProps {
  readonly name: string;
  /** Opens the editor at once, unless the key exists. */
  readonly isNew?: boolean;
}

/**
 * The page of one key: shows its value, and edits it without overwriting somebody else's change.
 */
export function KeyEditor({ name, isNew = false }: KeyProps): JSX.Element {
  // Browsers remove `.` and `..` from a URL's path, so a request for such a key would go to another
  // route.
  if (name === '.' || name === '..') {
    return <Empty command={`konsul kv get ${name}`}>A browser cannot read this key. Run:</Empty>;
  }
  return <Key name={name} isNew={isNew} />;
}

function Key({ name, isNew }: Required<KeyProps>): JSX.Element {
  // Use a stale read, which also works without a leader. That is safe, because the servers refuse a
  // write that is based on an outdated value.
  const live = useLive('GET /v1/kv/*key', { params: { key: name }, query: { stale: true } });
  const [pair] = live.value ?? [];
  return (
    <>
      <FolderPath name={name} />
      <Head title={name} live={live}>
        {isGlobal(name) && 'This key is global: a change reaches every datacenter.'}
      </Head>
      {pair?.Session && (
        <p class="notice">
          <Mark tone="warning" href={linkTo('sessions', pair.Session)}>
            A session has locked this key.
          </Mark>{' '}
          Its program may not expect a change.
        </p>
      )}
      {live.asOfMs > 0 && <Value name={name} isNew={isNew} present={pair} />}
    </>
  );
}

/**
 * A write made on this page: the entry before the write, and the text that was written. In both
 * fields, undefined means that the key does not exist.
 */
interface Step {
  readonly before: api.KvPair | undefined;
  readonly text: string | undefined;
}

interface ValueProps extends Required<KeyProps> {
  /** The entry as it is now; undefined if the key does not exist. */
  readonly present: api.KvPair | undefined;
}

function Value({ name, isNew, present }: ValueProps): JSX.Element {
  const [draft, setDraft] = useState<Draft | undefined>(
    isNew && present === undefined ? { base: undefined, text: '' } : undefined,
  );
  const [last, setLast] = useState<Step>();
  const action = useAction();
  const text = present === undefined ? '' : textOf(present);
  if (text === undefined) {
    return <Empty>The value is binary, so it cannot be shown or edited here.</Empty>;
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
      if (rolloutId !== undefined) leaveSaved(linkTo('rollouts', rolloutId));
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
        <DraftEditor
          name={name}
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
