import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useAction } from '../data/once';
import { linkTo } from '../data/place';
import { countOf } from '../data/words';
import { Problem, Question } from '../parts/controls';
import { deleteFolder, type FolderKeys, readFolder } from './folder-keys';
import { IfWritable, useObstacle } from './if-writable';
import { isGlobal } from './key-value';

/** Deletes a folder, whose name must end with a slash. It asks first, with the number of keys. */
export function DeleteFolder({ folder }: { readonly folder: string }): JSX.Element {
  const obstacle = useObstacle(folder, 'write-prefix');
  const action = useAction();
  const [shown, setShown] = useState<FolderKeys>();
  const ask = (): Promise<void> => action.run(async () => setShown(await readFolder(folder)));
  const remove = (confirmed: FolderKeys): Promise<void> =>
    action.run(async () => {
      const rolloutId = await deleteFolder(folder, confirmed);
      if (rolloutId !== undefined) location.hash = linkTo('rollouts', rolloutId);
    });
  return (
    <IfWritable obstacle={obstacle}>
      <div class="actions">
        <button type="button" disabled={action.isBusy} onClick={ask}>
          Delete folder
        </button>
        <span role="status">{action.isBusy && 'Waiting for the leader …'}</span>
      </div>
      <Problem action={action} />
      {shown !== undefined && (
        <Question
          label="Delete folder"
          onConfirm={() => remove(shown)}
          onClose={() => setShown(undefined)}
        >
          This deletes {countOf(shown.names.length, 'key')} below {folder}
          {isGlobal(folder) && ' in every datacenter'}. A folder has no undo.
        </Question>
      )}
    </IfWritable>
  );
}
