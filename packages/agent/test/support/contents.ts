/** An answer of the HTTP API. */
export interface Reply {
  readonly status: number;
  /** The value of the header `X-Consul-Index`. */
  readonly index: number;
  readonly text: string;
}

/** All data of a datacenter as its HTTP API returns it, with indexes. */
export type Contents = Readonly<Record<string, { readonly index: number; readonly body: unknown }>>;

/**
 * Reads all replicated data. This file imports nothing and uses only API paths that later releases
 * keep, so that it works with any release.
 *
 * @param extra - further paths to read, such as those of deleted keys, whose index comes from a
 * tombstone.
 */
export async function contentsOf(
  ask: (path: string) => Promise<Reply>,
  extra: readonly string[] = [],
): Promise<Contents> {
  const contents: Record<string, { index: number; body: unknown }> = {};
  const read = async (path: string): Promise<unknown> => {
    const { status, index, text } = await ask(path);
    if (status !== 200 && status !== 404) throw new Error(`${path}: ${status} ${text}`);
    // Keep flags as text: they have 64 bits, which a JavaScript number cannot hold.
    const exact = text.replace(/"Flags":(\d+)/g, '"Flags":"$1"');
    const body: unknown = status === 404 ? 'absent' : JSON.parse(exact);
    contents[path] = { index, body: withoutEmpty(body) };
    return body;
  };
  await read('/v1/kv/?recurse');
  await read('/v1/operator/area');
  await read('/v1/coordinate/nodes');
  const nodes = (await read('/v1/catalog/nodes')) as readonly { readonly Node: string }[];
  for (const { Node } of nodes) {
    await read(`/v1/catalog/node/${encodeURIComponent(Node)}`);
    await read(`/v1/health/node/${encodeURIComponent(Node)}`);
  }
  const services = (await read('/v1/catalog/services')) as object;
  for (const name of Object.keys(services)) {
    await read(`/v1/health/service/${encodeURIComponent(name)}`);
  }
  for (const path of extra) await read(path);
  return contents;
}

/** Removes empty fields, because releases may differ in whether they send them. */
export function withoutEmpty(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutEmpty);
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value)
    .map(([name, content]) => [name, withoutEmpty(content)] as const)
    .filter(([, content]) => !isEmpty(content));
  return Object.fromEntries(fields);
}

function isEmpty(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.keys(value).length === 0;
  return value === null || value === '' || value === 0 || value === false;
}
