import { readdirSync } from 'node:fs';
import { runWorld, type SimulatedProgram, type World } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { createAuthority } from '../test/support/certificate-authority.js';

/** These end by themselves, and throw when their result is wrong. */
const SCRIPTS =
  `agent-dev area-transport-gossip axios-by-name client-basics cluster-hello cluster-monitoring
  cluster-private federated-calls federated-server fetch-by-name gossip-hello grpc-by-name hub-routing
  mesh-sockets raft-counter raft-membership raft-on-disk raft-own-store raft-state-on-disk
  replicator-two-maps router-soft-fail rpc-calls rpc-traces rpc-typed-methods runtime-ping runtime-pino
  runtime-prom-client runtime-streams serf-events swim-encryption swim-three-members`
    .split(/\s+/)
    .map((name) => `${name}.ts`);

/** It sends certificates that it generates, and the size of their signatures differs from run to run. */
const NOT_REPEATING = ['mesh-sockets.ts'];

interface Start {
  readonly file: string;
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The output that shows that the program works. Without it, the program must exit with 0. */
  readonly prints?: RegExp;
}

const LISTENS = /listening at/;
const MEMBERS = ['a', 'b', 'c'];
// A node also sees the real files, so a folder `data` in the checkout must not be the programs'.
const cwd = '/app';
const ENV = {
  CLUSTER_SECRET: '7c1f0a9be4d2853f6a0b91c7d3e8f42650ab7d19c3e6f80247b5d9a1c0e3f768',
  SESSION_SECRET: 'a secret of the sessions, and long enough',
  PEERS: 'members',
  DATA: 'data',
  HOST: '0.0.0.0',
  PORT: '8080',
};
const three = (file: string, prints = LISTENS): Start[] => MEMBERS.map(() => ({ file, prints }));
const guide = (file: string, prints: RegExp, ...args: string[]): Start => ({
  file: `guides/${file}`,
  prints,
  args,
});

/** The programs of each world, on the nodes a, b, c and so on. */
const SERVICES: readonly (readonly Start[])[] = [
  three('counter/counter.mjs', /: \d+\n/).map((start) => ({ ...start, args: ['data'] })),
  [
    ...three('job-queue/queue.js'),
    { file: 'job-queue/can-stop.js', env: { HOST: 'a' } },
    { file: 'bull-board/board.js', args: ['mail'], prints: LISTENS },
  ],
  [
    ...three('no-redis/shop.js'),
    { file: 'no-redis/web.js', prints: LISTENS },
    { file: 'no-redis/log-out.js', args: ['ann'] },
  ],
  three('no-redis/shop-on-fastify.js'),
  three('rate-limiter/limiter.js'),
  three('socket-io/chat.js'),
  MEMBERS.map((id) => ({
    file: 'raft-kv/raft-kv.ts',
    args: ['--id', id, '--host', '0.0.0.0', '--address', `${id}:8301`].concat(
      '--group=a=a:8301,b=b:8301,c=c:8301',
    ),
    prints: /: [abc] leads/,
  })),
  // These two name only 127.0.0.1, and a node has one process, so each runs without its peers.
  [guide('build-a-control-plane/site.js', /takes orders/, 'berlin', '7101', '8101')],
  [guide('embed-gossip/member.js', /ann is here/, 'ann', '7001')],
  ...['server.js', 'careful/server.js'].map((server) => [
    guide(`test-a-protocol/${server}`, /charged order-1/),
    { file: 'guides/test-a-protocol/client.js', args: ['a'] },
  ]),
];

/** Servers that print nothing, each with a request that it answers. */
const QUIET_SERVERS = [
  ['guides/run-an-agent/web.js', '/', 'all is well\n'],
  ['guides/test-a-protocol/notes.js', '/notes', '[]'],
] as const;

/** The files that do not run here, by the reason. A name that ends with a slash is a whole folder. */
const NOT_RUN: Readonly<Record<string, readonly string[]>> = {
  'starts child processes': [
    'control-plane/control-plane.ts',
    'guides/write-a-service/orders-test.ts',
    'raft-kv/faults/',
  ],
  'runs in control-plane-faults.test.ts': ['control-plane/server.js'],
  'starts a worker thread': ['swim-transport-contract.ts'],
  'opens SQLite on a file, which native code writes': ['sqlite/users.js'],
  'needs an agent as a second process on its machine': [
    'guides/run-an-agent/changed.js',
    'guides/run-an-agent/where.js',
    'guides/write-a-service/billing.ts',
    'guides/write-a-service/orders.ts',
  ],
  'creates a world of its own': [
    'cluster-simulated.ts',
    'guides/test-a-protocol/calm.js',
    'guides/test-a-protocol/faults.js',
    'guides/test-a-protocol/outage.js',
    'guides/test-a-protocol/shrink.js',
    'guides/test-an-application/calm.js',
    'guides/test-an-application/crashes.js',
    'guides/test-an-application/faults.js',
    'simulation-deployment.ts',
    'simulation-gossip.ts',
    'simulation-history.ts',
    'simulation-node.ts',
    'simulation-own-protocol.ts',
  ],
  'is a module or a configuration, and no program': [
    'bull-board/adapter.js',
    'control-plane/site.ts',
    'guides/test-a-protocol/careful/coins.js',
    'guides/test-a-protocol/careful/db.js',
    'guides/test-a-protocol/coins.js',
    'guides/test-a-protocol/db.js',
    'guides/test-an-application/careful-vouchers.js',
    'guides/test-an-application/vouchers.js',
    'job-queue/ecosystem.config.cjs',
    'raft-group/start-server.ts',
    'vitest.config.ts',
  ],
};

const urlOf = (file: string): URL => new URL(file, import.meta.url);

function inWorld(work: (world: World) => Promise<void>, options = {}): Promise<void> {
  const usual = {
    seed: 1,
    interceptsNodeApis: true,
    checksRepeat: true,
  } as const;
  return runWorld({ ...usual, ...options }, work);
}

async function untilPrinted(world: World, program: SimulatedProgram, pattern: RegExp, from = 0) {
  await world.runUntilAsync(() => pattern.test(program.stdout.slice(from)), 60_000);
  expect(program.stdout.slice(from), program.stderr).toMatch(pattern);
}

async function untilExit(world: World, program: SimulatedProgram): Promise<void> {
  await world.runUntilAsync(() => program.exitCode !== undefined, 60_000);
  expect(program.exitCode, program.stderr).toBe(0);
}

function sourcesIn(folder: string): string[] {
  return readdirSync(urlOf(`./${folder}`), { withFileTypes: true }).flatMap((entry) => {
    const path = folder + entry.name;
    if (/^(\..*|fixtures|node_modules)$|\.test\./.test(entry.name)) return [];
    if (entry.isDirectory()) return sourcesIn(`${path}/`);
    return /\.[cm]?[jt]s$/.test(path) ? [path] : [];
  });
}

test('each example runs as a program file, or has a reason', () => {
  const listed = [
    ...SCRIPTS,
    ...SERVICES.flat().map(({ file }) => file),
    ...QUIET_SERVERS.map(([file]) => file),
    ...Object.values(NOT_RUN).flat(),
  ];
  const covers = (name: string, file: string) =>
    name.endsWith('/') ? file.startsWith(name) : file === name;
  const files = sourcesIn('');
  expect(files.filter((file) => !listed.some((name) => covers(name, file)))).toEqual([]);
  expect(listed.filter((name) => !files.some((file) => covers(name, file)))).toEqual([]);
});

describe('unchanged in a world', () => {
  test.each(SCRIPTS)('%s', (file) =>
    inWorld((world) => untilExit(world, world.addProgram('a', urlOf(file))), {
      checksRepeat: !NOT_REPEATING.includes(file),
    }),
  );

  test.each(SERVICES.map((starts) => [starts[0]?.file, starts] as const))('%s', (_, starts) =>
    inWorld(async (world) => {
      world.dns.set('members', MEMBERS.slice(0, starts.length));
      const programs = starts.map(({ file, args = [], env, prints }, at) => {
        const options = { args, env: { ...ENV, ...env }, cwd };
        return { prints, program: world.addProgram('abcde'.charAt(at), urlOf(file), options) };
      });
      for (const { program, prints } of programs)
        await (prints ? untilPrinted(world, program, prints) : untilExit(world, program));
    }),
  );

  test.each(QUIET_SERVERS)('%s', (file, path, answer) =>
    inWorld(async (world) => {
      world.addProgram('a', urlOf(file));
      await world.runAsync(1000);
      const ask = async () => (await fetch(`http://127.0.0.1:8080${path}`)).text();
      expect(await world.complete(world.runIn('a', ask))).toBe(answer);
    }),
  );
});

describe.each([
  ['a short path', 'data'],
  ['a path that is too long for a socket', 'deep/'.repeat(30).concat('data')],
])('the lock of a directory with %s', (_, directory) => {
  const file = urlOf('fixtures/simulated/lock.mjs');
  const args = [directory];

  test('excludes a second opener, and ends with its process', () =>
    inWorld(async (world) => {
      const program = world.addProgram('a', file, { args, cwd });
      const ends = [
        () => world.crash('a', { type: 'process' }),
        () => world.crash('a', { type: 'power' }),
        () => program.kill('SIGTERM'),
      ];
      for (const end of ends) {
        await world.runForAsync(1000);
        end();
        await world.runForAsync(1000);
        world.restart('a');
      }
      await world.runForAsync(1000);
      expect([program.stdout, program.stderr]).toEqual(['taken LOCKED\n'.repeat(4), '']);
    }));

  // Elsewhere the lock asks `ps` about a process with the same id.
  test.runIf(process.platform === 'linux')(
    'is free on a clone, whose process has the same id',
    () =>
      inWorld(async (world) => {
        await untilPrinted(world, world.addProgram('a', file, { args, cwd }), /\n/);
        const clone = world.addProgram('b', file, { args, cwd, diskImage: world.disk('a').save() });
        await untilPrinted(world, clone, /^taken LOCKED\n/);
      }),
  );
});

test('servers with mutual TLS meet again after a kill, and repeat their seed', async () => {
  const authority = await createAuthority('sites');
  const issue = (site: string) => authority.issue({ dnsName: `server.${site}.consul` });
  const certificates = { berlin: await issue('berlin'), oslo: await issue('oslo') };
  await inWorld(
    async (world) => {
      const [berlin] = Object.entries(certificates).map(([site, issued], at) => {
        const address = `10.9.0.${at + 1}`;
        const env = { HOST: address, CERTIFICATES: JSON.stringify(issued) };
        const file = urlOf('fixtures/simulated/tls-site.mjs');
        return world.addProgram(site, file, { address, args: [site], env });
      }) as [SimulatedProgram];
      await untilPrinted(world, berlin, /^berlin,oslo$/m);
      world.crash('oslo', { type: 'process' });
      world.restart('oslo');
      await untilPrinted(world, berlin, /^berlin,oslo$/m, berlin.stdout.length);
    },
    { wallStartMs: Date.now() },
  );
});
