import { client } from '../data/api';

/** The keys in a folder and in all folders below it, as the leader knows them. */
export interface FolderKeys {
  readonly names: readonly string[];
  /** It rises with every write in the folder. */
  readonly index: string | undefined;
}

export async function readFolder(folder: string): Promise<FolderKeys> {
  const options = { params: { key: folder } };
  const answer = await client.read('GET /v1/kv/*key?keys', options, {});
  const names = answer.status === 404 ? [] : answer.json();
  // The agent redirects the path of a missing `a//` to `a/`, which is another folder.
  return {
    names: names.filter((name) => name.startsWith(folder)),
    index: answer.header('X-Consul-Index'),
  };
}

/**
 * Deletes a folder, unless it has changed since the user was asked.
 *
 * @returns the id of the rollout that the deletion has started, or undefined if it started none.
 */
export async function deleteFolder(folder: string, shown: FolderKeys): Promise<string | undefined> {
  const present = await readFolder(folder);
  if (present.names.length === 0) return undefined;
  if (JSON.stringify(present) !== JSON.stringify(shown)) {
    throw new Error(
      'Nothing was deleted: the folder has changed since the question. Try again, or use konsul kv delete -recurse.',
    );
  }
  const answer = await client.request('DELETE /v1/kv/*key', {
    params: { key: folder },
    query: { recurse: true },
  });
  return answer.header('X-Konsul-Rollout');
}
