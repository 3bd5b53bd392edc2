import type * as api from '@konsul/client/api';
import { client } from '../data/api';
import { useOnce } from '../data/once';
import { matching } from '../data/words';

const TAG_PREFIX = 'tag:';

/** The label of the search field of a list of services. */
export const SEARCH_LABEL = 'Search by name or tag';

/** Gives the tags of a service. */
export type TagsOf = (service: string) => readonly string[];

/**
 * Reads the tags of all services.
 *
 * @param dc - `*` for all datacenters; undefined for that of the page.
 * @param version - the tags are read again when this changes.
 */
export function useTags(dc: '*' | undefined, version: number): TagsOf {
  const query = dc === undefined ? { stale: true } : { stale: true, dc };
  const { value } = useOnce(async (signal) => {
    const found: api.ServiceTagsByName = await client.call('GET /v1/catalog/services', {
      query,
      signal,
    });
    return new Map(Object.entries(found));
  }, `${version}`);
  return (service) => value?.get(service) ?? [];
}

/**
 * Filters services. Each word of the search must be part of the name or of a tag. A search that
 * begins with `tag:` finds the services with exactly that tag.
 */
export function findServices<Service extends { readonly Name: string }>(
  services: readonly Service[],
  sought: string,
  tagsOf: TagsOf,
): Service[] {
  const text = sought.trim().toLowerCase();
  if (!text.startsWith(TAG_PREFIX))
    return matching(services, text, ({ Name }) => [Name, ...tagsOf(Name)].join(' '));
  const wanted = text.slice(TAG_PREFIX.length).trim();
  return services.filter(({ Name }) =>
    tagsOf(Name).some((tag) => wanted === '' || tag.toLowerCase() === wanted),
  );
}
