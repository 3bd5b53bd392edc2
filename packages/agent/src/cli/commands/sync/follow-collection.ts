import {
  type KubernetesApi,
  KubernetesError,
  type KubernetesObject,
} from '../../../clouds/kubernetes-api.js';
import type { Retries } from './retries.js';

/** A page of slices with 100 endpoints each stays far below the limit of an answer's size. */
const PAGE_SIZE = '100';
/** The status with which Kubernetes says that it has forgotten the changes after a version. */
const GONE = 410;

/** Receives the objects of one collection. */
export interface CollectionListener<Item> {
  /** Replaces all objects. It is only called with a complete list. */
  replace(items: readonly Item[]): void;
  put(item: Item): void;
  remove(item: Item): void;
}

interface Page<Item> {
  readonly items: readonly Item[] | null;
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
}

/** Reads all pages of a collection. @returns the version of the list. */
export async function listCollection<Item>(
  api: KubernetesApi,
  path: string,
  listener: CollectionListener<Item>,
): Promise<string> {
  const items: Item[] = [];
  const query = new URLSearchParams({ limit: PAGE_SIZE });
  for (;;) {
    const page = await api.call<Partial<Page<Item>> | null>(`${path}?${query}`);
    // Any other answer with status 200 would count as an empty list, and empty the catalogue.
    if (page?.items === undefined || !page.metadata?.resourceVersion) {
      throw new KubernetesError(`${path}: the answer is no list of Kubernetes`, 200);
    }
    items.push(...(page.items ?? []));
    if (!page.metadata.continue) {
      listener.replace(items);
      return page.metadata.resourceVersion;
    }
    query.set('continue', page.metadata.continue);
  }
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
    version ??= await listCollection(api, path, listener);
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
