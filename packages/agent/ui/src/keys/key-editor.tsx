import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useOnce } from '../data/once';
import { linkTo } from '../data/place';
import { Confirmed, Problem } from '../parts/controls';
import { Mark } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { type Draft, DraftEditor } from './draft-editor';
import { FolderPath } from './folder-path';
import { IfWritable, useObstacle } from './if-writable';
import { bytesOf, isGlobal, type Step, textOf } from './key-value';
import { useWrites } from './writes';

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
  const recorded = useRecordedRevision(name, pair);
  return (
    <>
      <FolderPath name={name} />
      <Head title={name} live={live}>
        {isGlobal(name) && (
          <>
            This key is global: a change reaches every datacenter.{' '}
            {recorded && <a href={linkTo('history', name)}>History and undo</a>}
          </>
        )}
      </Head>
      {pair?.Session && (
        <p class="notice">
          <Mark tone="warning" href={linkTo('sessions', pair.Session)}>
            A session has locked this key.
          </Mark>{' '}
          Its program may not expect a change.
        </p>
      )}
      {live.asOfMs > 0 && (
        <Value
          name={name}
          isNew={isNew}
          present={pair}
          isInHistory={recorded?.State === 'present'}
        />
      )}
    </>
  );
}

/** The current revision of a key; undefined unless a history records it, and the token may read that. */
function useRecordedRevision(
  name: string,
  pair: api.KvPair | undefined,
): api.GlobalRevision | undefined {
  const { value: [current] = [] } = useOnce(async (signal) => {
    if (!isGlobal(name)) return undefined;
    const options = { params: { entry: name }, query: { stale: true }, signal };
    return await client.find('GET /v1/global/history/*entry', options);
  }, `${name} ${pair?.ModifyIndex}`);
  return current?.Recording ? current : undefined;
}

interface ValueProps extends Required<KeyProps> {
  /** The entry as it is now; undefined if the key does not exist. */
  readonly present: api.KvPair | undefined;
  /** Whether the history keeps the value after a deletion. */
  readonly isInHistory: boolean;
}

function Value({ name, isNew, present, isInHistory }: ValueProps): JSX.Element {
  const [draft, setDraft] = useState<Draft | undefined>(
    isNew && present === undefined ? { base: undefined, text: '' } : undefined,
  );
  const [isTaken] = useState(isNew && present !== undefined);
  const isCreated = isNew && !isTaken && present !== undefined;
  useEffect(() => {
    // A reload then shows the key. Unlike a new hash, this keeps the page and its undo.
    if (isCreated) history.replaceState(null, '', linkTo('keys', name));
  }, [isCreated]);
  const obstacle = useObstacle(name, 'write');
  const { action, write, undoable, progress } = useWrites(name, present, (step, base) =>
    setDraft((open) => {
      if (open === undefined || open.base?.ModifyIndex !== step.before?.ModifyIndex) return open;
      // Keep what the user has typed since the write was sent.
      return open.text === step.value ? undefined : { base, text: open.text };
    }),
  );
  const text = present === undefined ? '' : textOf(present);
  const undo = ({ before }: Step): Promise<void> =>
    write({ before: present, value: before && bytesOf(before), flags: before?.Flags });
  return (
    <>
      {isTaken && present !== undefined && (
        <p class="notice" role="alert">
          <Mark tone="warning">A key of this name exists already.</Mark> This page shows it.
        </p>
      )}
      {draft === undefined ? (
        <>
          <Content present={present} text={text} />
          <IfWritable obstacle={obstacle}>
            <fieldset class="actions" disabled={action.isBusy}>
              {text !== undefined && (
                <button
                  class="main"
                  type="button"
                  onClick={() => setDraft({ base: present, text })}
                >
                  {present === undefined ? 'Create' : 'Edit'}
                </button>
              )}
              {present !== undefined && (
                // The key closes the question after a write, so that no unseen value is deleted.
                <Confirmed
                  key={present.ModifyIndex}
                  label="Delete"
                  onConfirm={() => write({ before: present, value: undefined })}
                >
                  This deletes the key {name}
                  {isGlobal(name) && ' in every datacenter'}. Its page offers an undo until you
                  leave or reload it.
                  {isInHistory && ' After that, look in the history of the key.'}
                </Confirmed>
              )}
              {undoable !== undefined && (
                <button type="button" onClick={() => undo(undoable)}>
                  Undo your last change
                </button>
              )}
            </fieldset>
          </IfWritable>
        </>
      ) : (
        <>
          {obstacle !== undefined && (
            <p class="notice">
              {obstacle.text}{' '}
              {obstacle.isOfToken && <a href={linkTo('log-in')}>Log in with another one</a>}
            </p>
          )}
          <DraftEditor
            name={name}
            draft={draft}
            present={present}
            isSaving={action.isBusy}
            onChange={setDraft}
            onSave={() => write({ before: draft.base, value: draft.text })}
          />
        </>
      )}
      <p class="small" role="status">
        {progress}
      </p>
      <Problem action={action} />
    </>
  );
}

function Content({
  present,
  text,
}: {
  readonly present: api.KvPair | undefined;
  readonly text: string | undefined;
}): JSX.Element {
  if (present === undefined) return <Empty>There is no such key.</Empty>;
  if (text === undefined) {
    return <Empty>The value is binary, so it cannot be shown or edited here.</Empty>;
  }
  return text === '' ? <Empty>The value is empty.</Empty> : <pre class="value">{text}</pre>;
}
