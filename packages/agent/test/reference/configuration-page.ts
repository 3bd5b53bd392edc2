import { agentFlags } from '../../src/config/agent-flags.js';
import { defaultSettings } from '../../src/config/defaults.js';
import { agentKeys } from '../../src/config/schema/agent-keys.js';
import type { Key, KeyList } from '../../src/config/schema/key-list.js';
import { shortDuration } from '../../src/config/schema/short-duration.js';
import { SERVER_BLOCK_KEYS } from '../../src/config/server-block.js';
import { code, page, table } from './markdown.js';

const INTRODUCTION = `# Configuration of the agent

This page and three others list every key of a configuration file: [blocks](configuration-blocks.md) such as
\`tls\` and \`acl\`, [services, checks and watches](configuration-services.md), and
[older and ignored keys](configuration-consul.md). \`npm run docs:reference\` generates them from the program's schema.

The ending of a file's name gives its format: \`.json\`, \`.hcl\`, or \`.yaml\` and \`.yml\`. \`-config-format\` sets one format
for all files, whatever their names. In a directory, the agent reads only \`.json\` and \`.hcl\` files, unless
\`-config-format\` is given.

The agent reads \`-config-file\` and \`-config-dir\` in the order of the command line, the files of a directory in the
order of their names, and all other flags last. A later value replaces an earlier one, but lists are concatenated, and
blocks are merged key by key. Keys may be written in any letter case and without \`_\`. An empty string counts as not
given, except for a few keys such as \`datacenter\`, \`bind_addr\` and \`telemetry.metrics_prefix\`. The addresses that the
agent binds and advertises may be templates such as
\`{{ GetInterfaceIP "eth0" }}\`. Durations have units: \`"90s"\`, \`"1h30m"\`.

A template sees an interface without a carrier, such as an idle \`docker0\`, only by its name: in \`GetInterfaceIP\` and
\`GetInterfaceIPs\`, and in \`include "name"\` if nothing else fits.

In an address template, \`sort\` takes a list of orders such as \`"default,-size"\`, where \`-\` reverses an order:
\`address\`, \`name\`, \`type\`, \`private\` (private addresses first), \`size\` (the largest network first, and always IPv4
before IPv6) and \`default\` (the interface of the default route first; Konsul finds that route only on Linux). The order
\`port\` has no effect, since the addresses of interfaces have no port.

↻ marks keys that take effect on a reload: SIGHUP, \`konsul reload\` or \`PUT /v1/agent/reload\`. All other keys need a
restart; if one of them has changed, a reload names it in the agent's log. \`konsul validate FILE\` checks a configuration
as a starting agent would, but does not test whether the data directory can be written or the ports are free.
`;

interface Block {
  readonly path: string;
  readonly keys: KeyList;
  /** The defaults of the block's settings. Undefined for blocks in lists, which have no defaults. */
  readonly defaults: unknown;
}

const BACK = '[The main page](configuration.md) has the other keys, and the rules for files.';
const NESTING =
  'Each block has its own table, after that of the block that contains it. ↻ marks keys that take effect on a reload.';
const DEFINITIONS = /^(services?|checks?|watches)\b/;

const SERVER_BLOCK: Readonly<Record<string, readonly [value: string, standsFor: string]>> = {
  datacenter: ['a name', '`datacenter`'],
  primary_datacenter: ['a name', '`primary_datacenter`'],
  'wan.enabled': ['true or false', '`ports.serf_wan = -1`, if it is false'],
  'wan.bind_addr': ['an address, such as `0.0.0.0:8302`', '`serf_wan` and `ports.serf_wan`'],
  'wan.advertise_addr': ['an address or a name, with or without a port', '`advertise_addr_wan`'],
  'wan.members': ['a list of servers of other datacenters', '`retry_join_wan`'],
  'wan.join': ['a list of servers of other datacenters', '`retry_join_wan`'],
};

/** The keys outside of blocks, with meaning and default. */
export function configurationPage(): string {
  const root = { path: '', keys: agentKeys, defaults: defaultSettings };
  return page([INTRODUCTION, '## Settings', '', ...describe(root)]);
}

/** The blocks of settings. */
export function blocksPage(): string {
  return page([
    '# Configuration: blocks',
    '',
    `${NESTING}\n${BACK}`,
    '',
    ...blockSections((path) => !DEFINITIONS.test(path)),
    ...serverSection(),
  ]);
}

/** The schema lacks this block, which is expanded before a file is checked. */
function serverSection(): readonly string[] {
  const rows = SERVER_BLOCK_KEYS.map((key) => {
    const cells = SERVER_BLOCK[key];
    if (cells === undefined) throw new Error(`describe server.${key} in SERVER_BLOCK`);
    return [code(`server.${key}`), ...cells];
  });
  return [
    ...['## `server`', ''],
    'As a block, `server` makes the agent a server, and groups its settings for the WAN pool. Each key stands for an ordinary\none. If a file has both, the ordinary key counts, but lists are concatenated.',
    '',
    ...table(['key', 'value', 'stands for'], rows),
  ];
}

/** The blocks that define services, checks and watches. */
export function definitionsPage(): string {
  const title = '# Configuration: services, checks and watches';
  return page([
    title,
    '',
    `${NESTING}\n${BACK}`,
    '',
    ...blockSections((path) => DEFINITIONS.test(path)),
  ]);
}

/** The keys that are accepted for the sake of Consul's files. */
export function consulKeysPage(): string {
  return page([
    ...['# Configuration: older and ignored keys', '', BACK, ''],
    ...['## Older spellings', '', 'Each of these keys has the same effect as the newer key.', ''],
    ...table(['key', 'newer key'], olderRows(agentKeys, '')),
    ...['## Values beyond the bounds', ''],
    'Consul takes wider ranges for these keys. A value beyond the bounds acts as the nearest bound, and a 0 below them\nacts as the default. A negative limit of connections, attempts or bytes acts as 0, and so does a service port beyond the bounds.\nAn unknown status of a check acts as critical.\nThe agent and `konsul validate` warn about such a value.',
    '',
    ...lenientKeys(agentKeys, '').map((path) => `- \`${path}\``),
    '',
    ...['## Keys without effect', ''],
    'Konsul accepts these keys of Consul so that existing files load, but ignores them. The agent and `konsul validate`\nwarn about such a key, unless its value asks for nothing or for what Konsul does anyway. The keys marked "refused"\nare an exception: turning one on makes the configuration invalid.',
    '',
    ...['### With another result than in Consul', ''],
    ...table(['key', 'in Consul', 'in Konsul'], idleRows(false)),
    ...['### With the same result', ''],
    ...table(['key', 'in Consul', 'why it does not matter'], idleRows(true)),
  ]);
}

function lenientKeys({ keys }: KeyList, above: string): readonly string[] {
  return keys.flatMap(({ name, kind, nearest, idle }) => {
    if (kind?.keys !== undefined) return lenientKeys(kind.keys, `${above}${name}.`);
    return nearest === undefined || idle !== undefined ? [] : [above + name];
  });
}

function blockSections(isWanted: (path: string) => boolean): readonly string[] {
  const lines: string[] = [];
  const described = new Map<KeyList, string>();
  const root = { path: '', keys: agentKeys, defaults: defaultSettings };
  const open = innerBlocks(root).filter(({ path }) => isWanted(path));
  for (let block = open.shift(); block !== undefined; block = open.shift()) {
    lines.push(`## ${code(block.path)}`, '');
    const known = described.get(block.keys);
    if (known !== undefined && isSame(block.defaults)) {
      lines.push(`The keys of ${code(known)}.`, '');
      continue;
    }
    described.set(block.keys, block.path);
    lines.push(...describe(block));
    open.unshift(...innerBlocks(block));
  }
  return lines;
}

/** Whether a block has no defaults of its own: it is in a list, or all its settings are unset. */
function isSame(defaults: unknown): boolean {
  return defaults === undefined || JSON.stringify(defaults) === '{}';
}

function describe({ path, keys, defaults }: Block): readonly string[] {
  const rows = keys.keys
    .filter((key) => key.idle === undefined && key.to !== undefined && newerKey(key) === undefined)
    .map((key) => [
      nameOf(key, path),
      key.kind?.expected ?? '',
      defaultOf(key, defaults),
      `${key.meaning}${isReloaded(key) ? ' ↻' : ''}`,
    ]);
  return table(['key', 'value', 'default', 'meaning'], rows);
}

/** Whether a reload applies the key. All other keys need a restart. */
function isReloaded(key: Key): boolean {
  return key.isReloaded === true;
}

function nameOf({ name }: Key, path: string): string {
  const key = path === '' ? name : `${path}.${name}`;
  const flag = agentFlags.find((candidate) => candidate.key === key);
  return flag === undefined ? code(name) : `${code(name)}, ${code(`-${flag.name}`)}`;
}

function innerBlocks({ path, keys, defaults }: Block): readonly Block[] {
  return keys.keys.flatMap(({ name, to, kind }) => {
    if (kind?.keys === undefined || to === undefined) return [];
    const inner = path === '' ? name : `${path}.${name}`;
    const isOne = kind.form === 'block';
    return [{ path: inner, keys: kind.keys, defaults: isOne ? at(defaults, to) : undefined }];
  });
}

function at(settings: unknown, path: string): unknown {
  return path
    .split('.')
    .reduce<unknown>(
      (inner, step) => (inner as Record<string, unknown> | undefined)?.[step],
      settings,
    );
}

function defaultOf({ to = '', kind, otherwise }: Key, defaults: unknown): string {
  if (otherwise !== undefined) return otherwise;
  if (kind?.keys !== undefined) return '';
  const value = at(defaults, to);
  if (value === undefined || value === '') return 'none';
  if (typeof value === 'object') return Object.keys(value as object).length === 0 ? 'none' : '';
  const isDuration = /Ms$/.test(to) && typeof value === 'number';
  return code(isDuration ? shortDuration(value) : String(value));
}

/** The default of a key, which is named by its path in a file. Empty if the key has no effect. */
export function defaultOfKey(path: string): string {
  const steps = path.split('.');
  let keys: KeyList | undefined = agentKeys;
  let defaults: unknown = defaultSettings;
  for (const [index, step] of steps.entries()) {
    const key: Key | undefined = keys?.find(step);
    if (key === undefined) throw new Error(`there is no key "${path}"`);
    if (key.to === undefined || key.idle !== undefined) return '';
    if (index === steps.length - 1) return defaultOf(key, defaults);
    keys = key.kind?.keys;
    defaults = at(defaults, key.to);
  }
  return '';
}

/** The newer key that an older spelling stands for. */
function newerKey({ meaning }: Key): string | undefined {
  return /^Older spelling of (`.+`)/.exec(meaning)?.[1];
}

function olderRows(keys: KeyList, path: string): readonly (readonly string[])[] {
  return keys.keys.flatMap((key) => {
    const name = path === '' ? key.name : `${path}.${key.name}`;
    const newer = newerKey(key);
    if (newer !== undefined) return key.idle === undefined ? [[code(name), newer]] : [];
    return key.kind?.form === 'block' ? olderRows(key.kind.keys as KeyList, name) : [];
  });
}

function idleRows(isHarmless: boolean): readonly (readonly string[])[] {
  return idleKeys(agentKeys, '', new Set())
    .filter(([, key]) => (key.isHarmless ?? false) === isHarmless)
    .map(([path, { meaning, idle = '', refused }]) => [
      code(path),
      meaning,
      refused === undefined ? idle : `refused: ${refused}`,
    ]);
}

/** The ignored and refused keys with their paths. One that several blocks share is listed once. */
function idleKeys(keys: KeyList, above: string, seen: Set<string>): readonly [string, Key][] {
  return keys.keys.flatMap((key): readonly [string, Key][] => {
    const { name, meaning, idle, refused, kind } = key;
    if (kind?.keys !== undefined) return idleKeys(kind.keys, `${above}${name}.`, seen);
    const identity = `${name} ${meaning}`;
    if ((idle ?? refused) === undefined || seen.has(identity)) return [];
    seen.add(identity);
    return [[above + name, key]];
  });
}
