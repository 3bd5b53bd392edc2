import dns from 'node:dns';
import net from 'node:net';
import { type NodeProcess, outsideNodes, perProcess } from './node-process.js';
import type { Patches } from './patches.js';
import { functionsOf } from './real-io.js';

/** Node keeps one value of a setting for the whole process, and reads it when `reader` is called. */
interface Setting {
  /** The modules that have the functions `get<name>` and `set<name>`. */
  readonly owners: readonly [object, ...object[]];
  readonly name: string;
  readonly reader: readonly [owner: object, name: string];
}

const CONNECT = [net.Socket.prototype, 'connect'] as const;
const SETTINGS: readonly Setting[] = [
  { owners: [dns, dns.promises], name: 'DefaultResultOrder', reader: [dns, 'lookup'] },
  { owners: [net], name: 'DefaultAutoSelectFamily', reader: CONNECT },
  { owners: [net], name: 'DefaultAutoSelectFamilyAttemptTimeout', reader: CONNECT },
];

/** These would change the test's process, and with it all other programs. */
const REFUSED_IN_PROGRAMS: Readonly<Record<string, RegExp>> = {
  crypto: /^set(Engine|Fips)$/,
  dns: /^setServers$/,
  'dns.promises': /^setServers$/,
  http: /^setGlobalProxyFromEnv$/,
  os: /^setPriority$/,
  process: /^umask$/,
  stream: /^setDefaultHighWaterMark$/,
  tls: /^setDefaultCACertificates$/,
};

/** Keeps a node's changes of Node's defaults away from the other nodes and from the test. */
export function patchDefaults(patches: Patches): void {
  for (const setting of SETTINGS) patchSetting(patches, setting);
  for (const [path, names] of Object.entries(REFUSED_IN_PROGRAMS)) {
    for (const { owner, name, call } of functionsOf(path, names)) {
      patches.inNodes(owner, name, ({ node, real }, ...values: unknown[]) => {
        const isReading = name === 'umask' && values[0] === undefined;
        if (!node.hasOwnModules || isReading) return real(...values);
        const error = new Error(`${call} is not simulated in a program file`);
        node.host.fail(error);
        throw error;
      });
    }
  }
}

function patchSetting(patches: Patches, { owners, name, reader }: Setting): void {
  const get = (): unknown => outsideNodes(Reflect.get(owners[0], `get${name}`));
  const set = (value: unknown): void =>
    outsideNodes(() => Reflect.get(owners[0], `set${name}`)(value));
  const cellOf = perProcess((): { value?: unknown } => ({}));
  const withValue = (value: unknown, work: () => unknown): unknown => {
    const before = get();
    set(value);
    try {
      return work();
    } finally {
      set(before);
    }
  };
  const valueIn = (node: NodeProcess): unknown => cellOf(node).value ?? get();
  for (const owner of owners) {
    patches.inNodes(owner, `get${name}`, ({ node }) => valueIn(node));
    patches.inNodes(owner, `set${name}`, ({ node }, value: unknown) => {
      cellOf(node).value = withValue(value, get);
    });
  }
  patches.inNodes(...reader, ({ node, real }, ...values: unknown[]) => {
    const { value } = cellOf(node);
    return value === undefined ? real(...values) : withValue(value, () => real(...values));
  });
}
