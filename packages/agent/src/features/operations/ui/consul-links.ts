/**
 * A path of Consul's web interface: an optional `_partition` and `~namespace`, the datacenter, and
 * the page.
 */
const CONSUL_PATH = /^(?:_[^/]+\/)?(?:~[^/]+\/)?([\w-]+)(?:\/(.*))?$/s;

/** Consul's pages, and the views that match them. The groups name the item. */
const VIEWS: readonly (readonly [page: RegExp, view: string])[] = [
  [/^overview(?:\/.*)?$/, 'servers'],
  [/^services\/[^/]+\/instances\/([^/]+)\/([^/]+).*$/, 'instances'],
  [/^services(?:\/([^/]*).*)?$/, 'services'],
  [/^nodes(?:\/([^/]*).*)?$/, 'nodes'],
  [/^kv(?:\/|\/create)?$/, 'keys'],
  [/^kv\/(.+)\/edit$/s, 'keys'],
  [/^kv\/(.+\/)(?:create)?$/s, 'folder'],
  [/^kv\/(.+)$/s, 'keys'],
  [/^intentions(?:\/.*)?$/, 'intentions'],
  [/^acls(?:\/|\/tokens(?:\/create|\/([^/]*))?)?$/, 'tokens'],
  [/^acls\/policies(?:\/create|\/([^/]*))?$/, 'policies'],
  [/^acls\/roles(?:\/create|\/([^/]*))?$/, 'roles'],
];

/**
 * Translates a link to Consul's web interface, so that bookmarks and runbooks keep working.
 *
 * @param path - the part of the URL's path below the root of the pages, decoded.
 * @returns the query and the fragment of the matching page; undefined if there is none.
 */
export function placeOfConsulLink(path: string, ownDatacenter: string): string | undefined {
  const [, datacenter, page = ''] = CONSUL_PATH.exec(path) ?? [];
  // If the pages are served at `/`, they also get the unknown paths of the API.
  if (datacenter === undefined || datacenter === 'v1') return undefined;
  const isOwn = datacenter.toLowerCase() === ownDatacenter;
  // Any other single word is more likely a mistake than a datacenter.
  if (page === '') return isOwn ? '' : undefined;
  for (const [pattern, view] of VIEWS) {
    const match = pattern.exec(page);
    if (match === null) continue;
    const name = match
      .slice(1)
      .map((part) => (part ? `/${encodeURIComponent(part)}` : ''))
      .join('');
    return `${isOwn ? '' : `?dc=${datacenter}`}#/${view}${name}`;
  }
  return undefined;
}
