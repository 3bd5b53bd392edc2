import type * as api from '@konsul/client/api';
import { client } from '../data/api';
import { useOnce } from '../data/once';
import { matchesTerms, termsOf } from '../data/search';
import { useInstanceSearch } from './instance-search';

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

/** The result of a search in a list of services. */
export interface ServiceSearch {
  /** The number of a service's instances that match; undefined while that is not known. */
  readonly countIn?: ((service: string) => number) | undefined;
  /** Says why matches may be missing; empty if none is. */
  readonly gap: string;
}

/** @param datacenters - those to search; by default that of the page. */
export function useServiceSearch(search: string, datacenters?: readonly string[]): ServiceSearch {
  const questions = datacenters?.map((dc) => ({ search, dc })) ?? [{ search }];
  const isEmpty = termsOf(search).length === 0;
  const { answers, gap } = useInstanceSearch(isEmpty ? [] : questions);
  if (isEmpty || answers === undefined) return { gap };
  const counts = new Map<string, number>();
  for (const { Name, InstanceCount } of answers.flatMap((one) => one?.Services ?? [])) {
    const name = Name.toLowerCase();
    counts.set(name, (counts.get(name) ?? 0) + InstanceCount);
  }
  return { gap, countIn: (service) => counts.get(service.toLowerCase()) ?? 0 };
}

/**
 * Finds the services of which one instance matches the whole search, and those whose name and verdict
 * match it. While not all instances are searched, the tags of all together stand in for them.
 */
export function findServices<Service extends Pick<api.UiService, 'Name' | 'Verdict'>>(
  services: readonly Service[],
  sought: string,
  tagsOf: TagsOf,
  { countIn, gap }: ServiceSearch = { gap: '' },
): Service[] {
  const terms = termsOf(sought);
  const isWhole = countIn !== undefined && gap === '';
  const needsInstance = terms.some(({ kind }) => kind === 'meta' || (isWhole && kind === 'tag'));
  // A search for one tag needs no quotes around its spaces.
  const wholeTag = /^\s*tag:(.*)/i.exec(sought)?.[1]?.trim().toLowerCase();
  return services.filter(({ Name, Verdict }) => {
    if (countIn?.(Name) || tagsOf(Name).some((tag) => tag.toLowerCase() === wholeTag)) return true;
    const tags = isWhole ? [] : tagsOf(Name);
    const service = { texts: [Name], tags, meta: {}, status: Verdict.Status };
    return !needsInstance && matchesTerms(terms, service);
  });
}
