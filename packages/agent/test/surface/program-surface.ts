import type { NamedCommand } from '../../src/cli/testing/all-commands.js';
import type { Key, KeyList } from '../../src/config/schema/key-list.js';
import type * as tables from './program-tables.js';

export type ProgramTables = typeof tables;

/** The routes, commands, flags, settings and metrics of a release. */
export interface ProgramSurface {
  /** Each item with its properties, such as `metric dns.queries` with `label transport`. */
  readonly items: Readonly<Record<string, readonly string[]>>;
  /** The flags and arguments that each command's usage demands. */
  readonly required: Readonly<Record<string, readonly string[]>>;
  /** Samples of the values that each setting accepts, with those at its bounds. */
  readonly accepted: Readonly<Record<string, readonly unknown[]>>;
}

/** Empty blocks are among the samples, so that a key that becomes required is noticed. */
const SAMPLES: readonly unknown[] = [
  ...[true, false, 'true', -1, 0, 0.5, 1, '1', 65_535, 2 ** 31, '0s', '1ms', '1s', '8760h'],
  ...['a', 'A b', '127.0.0.1', '::1', '127.0.0.1:80', '127.0.0.0/8', 'http://localhost/'],
  ...[[], ['a'], {}, [{}], { a: 'b' }, { name: 'a' }, [{ name: 'a' }]],
];

/**
 * Released samples that the schema took, but the library behind the setting refuses. They may act as
 * the nearest bound.
 */
const NEVER_RAN: Readonly<Record<string, unknown>> = {
  raft_snapshot_threshold: 2 ** 31,
  raft_trailing_logs: 2 ** 31,
  'gossip_lan.gossip_interval': '8760h',
  'gossip_lan.probe_interval': '8760h',
  'gossip_wan.gossip_interval': '8760h',
  'gossip_wan.probe_interval': '8760h',
  'limits.rpc_handshake_timeout': '8760h',
};

export async function programSurface(program: ProgramTables): Promise<ProgramSurface> {
  const { allCommands, serfCommands, allRoutes, probeContext, metricList, agentKeys } = program;
  // The trees differ only in the context of `run`, which is not called.
  const commands = [
    ...(await allCommands()),
    ...(await allCommands(serfCommands as never, 'konsul-serf')),
  ];
  const keys = keysOf(agentKeys);
  const items = [
    ...allRoutes(probeContext()).map(({ path, methods }) => [
      `route ${path}`,
      Object.keys(methods),
    ]),
    ...commands.map((command) => [`command ${command.name}`, flagsOf(command)]),
    ...keys.map(([path, key]) => [`setting ${path}`, propertiesOf(key)]),
    // One name can have metrics of several kinds.
    ...metricList.map(({ name }) => [
      `metric ${name}`,
      metricList
        .filter((metric) => metric.name === name)
        .flatMap(({ kind, unit, labels }) => [
          `kind ${kind}`,
          `unit ${unit}`,
          ...labels.map((label) => `label ${label}`),
        ]),
    ]),
  ];
  return {
    items: Object.fromEntries(items),
    required: Object.fromEntries(commands.map((command) => [command.name, requiredBy(command)])),
    accepted: Object.fromEntries(keys.map(([path, key]) => [path, samplesOf(key)])),
  };
}

/** The parts of a released surface that a program has removed, narrowed or made required. */
export async function programBreaks(
  released: ProgramSurface,
  program: ProgramTables,
): Promise<string[]> {
  const present = await programSurface(program);
  const lost = Object.entries(released.items).flatMap(([item, properties]) => {
    const kept = present.items[item];
    if (kept === undefined) return [`${item} is removed`];
    return properties.filter((each) => !kept.includes(each)).map((each) => `${item} lost ${each}`);
  });
  const required = Object.entries(present.required).flatMap(([name, words]) =>
    words
      .filter((word) => released.required[name]?.includes(word) === false)
      .map((word) => `command ${name} requires ${word}`),
  );
  const refused = keysOf(program.agentKeys).flatMap(([path, key]) =>
    (released.accepted[path] ?? [])
      .filter((value) => !accepts(key, value))
      .filter((value) => NEVER_RAN[path] !== value || key.nearest?.(value, '') === undefined)
      .map((value) => `setting ${path} refuses ${JSON.stringify(value)}`),
  );
  return [...lost, ...required, ...refused];
}

/** The ways to write each flag. A flag that becomes repeatable keeps its former way. */
function flagsOf({ command }: NamedCommand): string[] {
  return command.flags.flatMap(({ name, kind }) => {
    if (kind === 'boolean') return [`-${name}`];
    return [`-${name}=VALUE`, ...(kind === 'list' ? [`-${name}=VALUE repeated`] : [])];
  });
}

/** The words outside of brackets, up to the first alternative. Arguments count by position. */
function requiredBy({ command }: NamedCommand): string[] {
  const [first = ''] = command.usage.replace(/\[(?:[^[\]]|\[[^\]]*\])*\]|\.\.\./g, '').split('|');
  let count = 0;
  return (first.match(/\S+/g) ?? []).map(
    (word) => /^-[\w-]+/.exec(word)?.[0] ?? `argument ${++count}`,
  );
}

function keysOf(list: KeyList, prefix = '', above: readonly KeyList[] = []): [string, Key][] {
  if (above.includes(list)) return [];
  return list.keys.flatMap((key): [string, Key][] => {
    const path = prefix + key.name;
    const inner = key.kind?.keys;
    return [[path, key], ...(inner ? keysOf(inner, `${path}.`, [...above, list]) : [])];
  });
}

function propertiesOf({ idle, refused, isReloaded, nearest }: Key): string[] {
  if (refused !== undefined) return [];
  return [
    'acceptance',
    ...(idle === undefined ? ['effect'] : []),
    ...(isReloaded ? ['reload'] : []),
    ...(nearest === undefined ? [] : ['values beyond its bounds']),
  ];
}

/** The description of a key's values names its bounds and words, so each of its words is tried. */
function samplesOf(key: Key): unknown[] {
  if (key.kind === undefined) return [];
  const words = key.kind.expected.split(/[\s,"`()]+/).filter((word) => word !== '');
  const numbers = words.map(Number).filter(Number.isFinite);
  return [...new Set([...SAMPLES, ...words, ...numbers])].filter((value) => accepts(key, value));
}

/** True if the value acts as it is written. One that acts as the nearest bound has lost its meaning. */
function accepts({ kind }: Key, value: unknown): boolean {
  return kind?.schema.safeParse(value).success ?? true;
}
