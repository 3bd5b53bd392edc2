import type * as api from '@konsul/client/api';
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useOnce, useSettled } from '../data/once';
import { toWrite, usePermissions } from '../data/permissions';
import { linkTo } from '../data/place';
import { countOf, sizeOf } from '../data/words';
import { Choice, Field, Search } from '../parts/controls';
import { Form } from '../parts/form';
import { Empty, Freshness } from '../parts/page';
import { type Column, Rows } from '../parts/rows';
import { DeleteFolder } from './delete-folder';
import { FolderPath } from './folder-path';
import { IfWritable } from './if-writable';

/** A token may still have the permission for some names. */
const NOT_HERE = { text: 'Your token may not write this folder.', isCertain: false };

/**
 * The keys and folders within the folder `name`, which is empty or ends with a slash. A search covers
 * the keys of all folders.
 */
export function Keys({ name: folder }: { readonly name: string }): JSX.Element {
  const [typed, setTyped] = useState('');
  const [isInValues, setInValues] = useState(false);
  const [isCreating, setCreating] = useState(false);
  const [mayCreate] = usePermissions([toWrite('key', folder)]);
  const sought = useSettled(typed.trim());
  const openFirst = useOpenFirst(typed.trim(), isInValues);
  return (
    <>
      {folder !== '' && <FolderPath name={folder} />}
      <h1>{folder || 'Keys'}</h1>
      {folder === '' && <p class="lead">The key-value store. Slashes in the names make folders.</p>}
      {isCreating && <NewKey folder={folder} onClose={() => setCreating(false)} />}
      <div class="tools">
        <Search label="Search all keys" value={typed} onChange={setTyped} onEnter={openFirst} />
        <Choice label="Search values, too" isOn={isInValues} onChange={setInValues} />
        {!isCreating && (
          <IfWritable obstacle={mayCreate ? undefined : NOT_HERE}>
            <button class="main" type="button" onClick={() => setCreating(true)}>
              New key
            </button>
          </IfWritable>
        )}
      </div>
      {sought === '' ? (
        <Folder folder={folder} />
      ) : (
        <Found sought={sought} isInValues={isInValues} />
      )}
    </>
  );
}

/**
 * Returns a function that opens the first key which a search finds. It asks the agent itself, since
 * the rows may still be those of an earlier search. A change of the search cancels it.
 */
function useOpenFirst(search: string, values: boolean): (() => void) | undefined {
  const [entered, setEntered] = useState<string>();
  const query = { stale: true, search, values };
  const version = JSON.stringify(query);
  const open = async (signal: AbortSignal): Promise<void> => {
    // The effect of the last keystroke can run after Enter, and must not cancel it.
    if (entered === undefined) return;
    try {
      if (entered !== version) return;
      const [first] = (await client.call('GET /v1/internal/ui/keys', { query, signal })).Keys;
      if (first !== undefined) location.hash = linkTo('keys', first.Key);
    } finally {
      if (!signal.aborted) setEntered(undefined);
    }
  };
  useOnce(open, `${version} ${entered}`);
  return search === '' ? undefined : () => setEntered(version);
}

function NewKey({
  folder,
  onClose,
}: {
  readonly folder: string;
  readonly onClose: () => void;
}): JSX.Element {
  const [name, setName] = useState(folder);
  const open = async (): Promise<void> => {
    const key = name.trim().replace(/^\/+/, '');
    if (key === '' || key.endsWith('/'))
      throw new Error('Add the name of the key after the slash.');
    location.hash = linkTo('new-key', key);
  };
  return (
    <Form title="New key" verb="Continue" onSubmit={open} onCancel={onClose}>
      <Field
        label="Name"
        hint="Slashes make folders. A key below global/ reaches all datacenters."
        value={name}
        onChange={setName}
      />
    </Form>
  );
}

const SIGNS = {
  folder: 'M1.75 3.25h4.5l1.5 1.75h6.5v8h-12.5z',
  keys: 'M3.5 1.75h6l3 3v9.5h-9zM6 8h4M6 11h4',
};

function Entry({
  view,
  name,
  children,
}: {
  readonly view: keyof typeof SIGNS;
  readonly name: string;
  readonly children: ComponentChildren;
}): JSX.Element {
  return (
    <a class="entry" href={linkTo(view, name)}>
      <svg class="sign" viewBox="0 0 16 16" aria-hidden="true">
        <path d={SIGNS[view]} />
      </svg>
      {children}
    </a>
  );
}

function Folder({ folder }: { readonly folder: string }): JSX.Element {
  const live = useLive('GET /v1/kv/*key?keys', {
    params: { key: folder },
    query: { stale: true, separator: '/' },
  });
  // A key may have the name of the folder itself.
  const isFolder = (name: string): boolean => name.endsWith('/') && name !== folder;
  const folders = (live.value ?? []).filter(isFolder);
  const keys = (live.value ?? []).filter((name) => !isFolder(name));
  const cell = (name: string): JSX.Element => (
    <>
      <Entry view={isFolder(name) ? 'folder' : 'keys'} name={name}>
        {name.slice(folder.length) || name}
      </Entry>
      {name === 'global/' && isFolder(name) && (
        <span class="small"> · shared by all datacenters</span>
      )}
    </>
  );
  const counts = [
    ...(folders.length > 0 ? [countOf(folders.length, 'folder')] : []),
    ...(keys.length > 0 ? [countOf(keys.length, 'key')] : []),
  ];
  return (
    <>
      <Freshness live={live} />
      {live.asOfMs > 0 && counts.length === 0 && (
        <Empty command={`konsul kv put ${folder || 'app/'}greeting hello`}>
          No keys are visible here. To create one, run:
        </Empty>
      )}
      {counts.length > 0 && (
        <Rows
          label="Keys"
          items={[...folders, ...keys]}
          keyOf={(name) => name}
          columns={[{ title: counts.join(', '), cell }]}
        />
      )}
      {counts.length > 0 && folder.endsWith('/') && <DeleteFolder folder={folder} />}
    </>
  );
}

const keyColumn: Column<api.UiKey> = {
  title: 'Key',
  cell: ({ Key, Locked }) => (
    <>
      <Entry view="keys" name={Key}>
        {Key}
      </Entry>{' '}
      {Locked && <span class="small">locked</span>}
    </>
  ),
};
const excerptColumn: Column<api.UiKey> = {
  title: 'In the value',
  cell: (one) => one.Excerpt,
};
const sizeColumn: Column<api.UiKey> = {
  title: 'Size',
  cell: (one) => sizeOf(one.Size),
  isNumber: true,
  isExtra: true,
};

function Found({
  sought,
  isInValues,
}: {
  readonly sought: string;
  readonly isInValues: boolean;
}): JSX.Element {
  const live = useLive('GET /v1/internal/ui/keys', {
    query: { stale: true, search: sought, values: isInValues },
  });
  const { Count = 0, Keys: found = [] } = live.value ?? {};
  return (
    <>
      <Freshness live={live} />
      {live.value !== undefined && (
        <p class="small" role="status">
          {Count === 0 ? 'No keys' : countOf(Count, 'key')} found.
          {found.length < Count && ` The first ${found.length.toLocaleString('en')} are listed.`}
        </p>
      )}
      {found.length > 0 && (
        <Rows
          label="Keys"
          items={found}
          keyOf={({ Key }) => Key}
          columns={isInValues ? [keyColumn, excerptColumn, sizeColumn] : [keyColumn, sizeColumn]}
        />
      )}
    </>
  );
}
