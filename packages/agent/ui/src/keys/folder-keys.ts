import { client } from '../data/api';
import { countOf } from '../data/words';

/** The number of keys in a folder and in all folders below it, as the leader knows them. */
export async function countKeys(folder: string): Promise<number> {
  const names = await client.find('GET /v1/kv/*key?keys', { params: { key: folder } });
  // The agent redirects the path of a missing `a//` to `a/`, which is another folder.
  return (names ?? []).filter((name) => name.startsWith(folder)).length;
}

/**
 * Deletes a folder, unless it has grown beyond the number of keys that the user has confirmed.
 *
 * @returns the id of the rollout that the deletion has started, or undefined if it started none.
 */
export async function deleteFolder(folder: string, confirmed: number): Promise<string | undefined> {
  const count = await countKeys(folder);
  if (count === 0) return undefined;
  if (count > confirmed) {
    throw new Error(
      `Nothing was deleted: the folder has grown to ${countOf(count, 'key')}. Try again, or use konsul kv delete -recurse.`,
    );
  }
  const answer = await client.request('DELETE /v1/kv/*key', {
    params: { key: folder },
    query: { recurse: true },
  });
  return answer.header('X-Konsul-Rollout');
}
