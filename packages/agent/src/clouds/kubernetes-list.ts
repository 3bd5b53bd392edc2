import { type KubernetesApi, KubernetesError } from './kubernetes-api.js';

/** A page of slices with 100 endpoints each stays far below the limit of an answer's size. */
const PAGE_SIZE = '100';
const TOO_MANY_REQUESTS = 429;

interface Page<Item> {
  readonly items?: readonly Item[] | null;
  readonly metadata?: { readonly resourceVersion?: string; readonly continue?: string };
}

/**
 * Waits after a `429`, or rejects to give the list up.
 *
 * @param count - the number of refusals of this page.
 */
export type WaitWhileBusy = (refusal: KubernetesError, count: number) => Promise<void>;

/**
 * Reads all pages of a collection. After a `429` it asks for the same page again, because a long
 * list would never end on a busy server if it began anew.
 */
export async function listAll<Item>(
  api: KubernetesApi,
  path: string,
  wait: WaitWhileBusy,
): Promise<{ readonly items: readonly Item[]; readonly version: string }> {
  const items: Item[] = [];
  const query = new URLSearchParams({ limit: PAGE_SIZE });
  const readPage = async (): Promise<Page<Item> | null> => {
    for (let count = 1; ; count += 1) {
      try {
        return await api.call<Page<Item> | null>(`${path}?${query}`);
      } catch (error) {
        if (!(error instanceof KubernetesError) || error.status !== TOO_MANY_REQUESTS) throw error;
        await wait(error, count);
      }
    }
  };
  for (;;) {
    const page = await readPage();
    // Any other answer with status 200 would count as an empty list.
    if (page?.items === undefined || !page.metadata?.resourceVersion) {
      throw new KubernetesError(`${path}: the answer is not a Kubernetes list`, 200);
    }
    items.push(...(page.items ?? []));
    if (!page.metadata.continue) return { items, version: page.metadata.resourceVersion };
    query.set('continue', page.metadata.continue);
  }
}
