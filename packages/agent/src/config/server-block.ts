import { parseEndpoint, suggestion } from '@konsul/runtime/internal';
import { foldKey } from './schema/key-list.js';
import { isPlainObject } from './schema/plain-object.js';
import { mergeValues } from './schema/section.js';
import { mergeBlocks } from './schema/values.js';

type Document = Readonly<Record<string, unknown>>;

/** A configuration document whose `server` block has been expanded into ordinary keys. */
export interface OpenedDocument {
  readonly document: Document;
  /** Errors in the block. Each begins with its key. */
  readonly problems: readonly string[];
}

/**
 * Expands the value of one key of the `server` block into the ordinary keys that it stands for.
 * Returns an error text if the value is invalid.
 */
type Opener = (value: unknown) => Document | string;

const openers: Readonly<Record<string, Opener>> = {
  datacenter: (name) => ({ datacenter: name }),
  primary_datacenter: (name) => ({ primary_datacenter: name }),
  'wan.enabled': (isOn) => (isOn === false || isOn === 'false' ? { ports: { serf_wan: -1 } } : {}),
  'wan.bind_addr': bindAddress,
  'wan.advertise_addr': (address) => ({ advertise_addr_wan: address }),
  'wan.members': (servers) => ({ retry_join_wan: servers }),
  'wan.join': (servers) => ({ retry_join_wan: servers }),
};

/** The keys of the `server` block, in their documented spelling. */
export const SERVER_BLOCK_KEYS: readonly string[] = Object.keys(openers);

/** Maps each key of the block, as {@link foldKey} normalizes it, to its documented spelling. */
const names: ReadonlyMap<string, string> = new Map(
  SERVER_BLOCK_KEYS.map((name) => [foldKey(name), name]),
);

/**
 * Expands a `server` block into the top-level keys that it stands for. The block groups the
 * settings by which a server finds other datacenters. Keys outside the block take precedence.
 */
export function openServerBlock(document: Document): OpenedDocument {
  const key = Object.keys(document).find((name) => foldKey(name) === 'server') ?? '';
  const { [key]: server, ...beside } = document;
  const block = mergeBlocks(server);
  if (!isPlainObject(block)) return { document, problems: [] };
  const problems: string[] = [];
  const given = Object.entries(block).flatMap(([name, value]) => {
    const inner = foldKey(name) === 'wan' ? mergeBlocks(value) : undefined;
    if (!isPlainObject(inner)) return [[name, value] as const];
    return Object.entries(inner).map(([key, entry]) => [`wan.${key}`, entry] as const);
  });
  let opened: unknown = { server: true };
  for (const [name, value] of given) {
    const open = openers[names.get(foldKey(name)) ?? ''];
    const keys = open?.(value) ?? `unknown key${suggestion(name, names.values())}`;
    if (typeof keys === 'string') problems.push(`server.${name}: ${keys}`);
    else opened = mergeValues(opened, keys);
  }
  // HCL parses a `ports` block as a list. Convert it to an object, so that it is merged with the
  // ports from the `server` block instead of replacing them.
  const { ports } = beside;
  const others = ports === undefined ? beside : { ...beside, ports: mergeBlocks(ports) };
  return { document: mergeValues(opened, others) as Document, problems };
}

function bindAddress(value: unknown): Document | string {
  if (value === '') return {};
  const endpoint = typeof value === 'string' ? parseEndpoint(value, 0) : undefined;
  if (endpoint === undefined) {
    return `must be an address such as "0.0.0.0:8302", got ${JSON.stringify(value)}`;
  }
  const { host, port } = endpoint;
  return { serf_wan: host, ...(port === 0 ? {} : { ports: { serf_wan: port } }) };
}
