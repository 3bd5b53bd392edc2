import {
  type KubernetesApi,
  KubernetesError,
  type KubernetesObject,
} from '../../../clouds/kubernetes-api.js';
import { listAll, type WaitWhileBusy } from '../../../clouds/kubernetes-list.js';
import type { Retries } from './retries.js';

/** The status with which Kubernetes says that it has forgotten the changes after a version. */
const GONE = 410;

/** Receives the objects of one collection. */
export interface CollectionListener<Item> {
  /** Replaces all objects. It is only called with a complete list. */
  replace(items: readonly Item[]): void;
  put(item: Item): void;
  remove(item: Item): void;
}

/** Reads all pages of a collection. @returns the version of the list. */
export async function listCollection<Item>(
  api: KubernetesApi,
  path: string,
  listener: CollectionListener<Item>,
  wait: WaitWhileBusy,
): Promise<string> {
  const { items, version } = await listAll<Item>(api, path, wait);
  listener.replace(items);
  return version;
}

/**
 * Lists a collection, and then watches it until the retries end. A watch continues at the version of
 * the last event, and after `410 Gone` with a new list. A failure tells the listener nothing.
 */
export async function followCollection<Item extends KubernetesObject>(
  { api, retries }: { readonly api: KubernetesApi; readonly retries: Retries },
  path: string,
  listener: CollectionListener<Item>,
): Promise<void> {
  let version: string | undefined;
  await retries.repeat(async (onProgress) => {
    const isListed = version === undefined;
    version ??= await listCollection(api, path, listener, retries.waitWhileBusy.bind(retries));
    try {
      await api.watch<Item>(path, version, ({ type, object }) => {
        if (type === 'DELETED') listener.remove(object);
        else if (type !== 'BOOKMARK') listener.put(object);
        version = object.metadata.resourceVersion;
        onProgress();
      });
    } catch (error) {
      if (!(error instanceof KubernetesError) || !isVersionUseless(error)) throw error;
      version = undefined;
      // A version that is too old at once is a failure, so that lists do not follow without a pause.
      if (isListed) throw error;
    }
  });
}

/** Whether the version is too old, or too new because Kubernetes was restored from a backup. */
function isVersionUseless({ status, detail }: KubernetesError): boolean {
  return status === GONE || /too large resource version/i.test(detail);
}
