import type * as api from '@konsul/client/api';
import { client } from '../data/api';
import { textOf } from './key-value';

/** A reason why the servers would refuse a change. */
export interface Obstacle {
  readonly text: string;
  /** False if the change may still succeed: anybody may have copied a mirror's status key, for example. */
  readonly isCertain: boolean;
  /** Whether another token may make the change. */
  readonly isOfToken?: boolean;
}

/** `write-prefix` stands for the deletion of a whole folder. */
export type Access = 'write' | 'write-prefix';

/** Each level of folders may cost a request. */
const DEPTH_MAX = 8;

/**
 * Finds out why a key or a folder cannot be changed. A failed request counts as no obstacle, since
 * the servers check each write anyway.
 */
export async function obstacleOf(
  name: string,
  access: Access,
  signal: AbortSignal,
): Promise<Obstacle | undefined> {
  const folders = [...name.matchAll(/\//g)]
    .slice(0, DEPTH_MAX)
    .map(({ index }) => name.slice(0, index + 1));
  const body = [
    { Resource: 'key', Segment: name, Access: access },
    { Resource: 'operator', Access: 'read' },
    ...folders.map((Segment) => ({ Resource: 'key', Segment, Access: 'read' })),
  ];
  const [write, listMirrors, ...reads] = await client
    .call('POST /v1/internal/acl/authorize', { body, signal })
    .catch(() => []);
  if (write?.Allow === false) {
    const subject = access === 'write' ? 'this key' : 'all keys of this folder';
    return { text: `Your token may not change ${subject}.`, isCertain: true, isOfToken: true };
  }
  if (folders.length === 0) return undefined;
  const readable = folders.filter((_, at) => reads[at]?.Allow);
  const copy =
    listMirrors?.Allow === false ? markedCopy(readable, signal) : listedCopy(name, access, signal);
  return await copy.catch(() => undefined);
}

async function listedCopy(
  name: string,
  access: Access,
  signal: AbortSignal,
): Promise<Obstacle | undefined> {
  const mirrors = await client.call('GET /v1/mirror', { signal });
  const copy = mirrors
    .flatMap(({ Copies }) => Copies)
    // A blocked copy has not taken over its folder.
    .filter(({ State }) => State !== 'blocked')
    .find(({ To }) => name.startsWith(To) || (access === 'write-prefix' && To.startsWith(name)));
  return copy && { text: copyText(copy.To, copy.Datacenter), isCertain: true };
}

async function markedCopy(
  folders: readonly string[],
  signal: AbortSignal,
): Promise<Obstacle | undefined> {
  for (const key of folders) {
    const query = { stale: true };
    const [pair] = (await client.find('GET /v1/kv/*key', { params: { key }, query, signal })) ?? [];
    const source = pair?.Key === key ? sourceIn(pair) : undefined;
    if (source !== undefined) return { text: copyText(key, source), isCertain: false };
  }
  return undefined;
}

/** The datacenter that a mirror's status key names; undefined for any other key. */
function sourceIn(pair: api.KvPair): string | undefined {
  try {
    const { ID, From, State }: Partial<api.CopyStatus> = JSON.parse(textOf(pair) ?? '');
    return ID && State && typeof From === 'string' ? From : undefined;
  } catch {
    return undefined;
  }
}

function copyText(folder: string, source: string): string {
  return `The keys below ${folder} are read-only: a mirror copies them from ${source}. Change them there.`;
}
