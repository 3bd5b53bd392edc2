// Three servers at the default settings, with access control, on slow disks, paused and starved:
//   npm run e2e -- slow-machines [--only disks,healthy,pauses,starved,idle] [--rounds 3]
// With --with COMMIT or --with consul, it measures that release or Consul, and judges nothing.
// With --mixed COMMIT, the first server runs that release. Needs strace. Ends with 1 when a check fails.
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { useOf } from '../support/load/machine.mjs';
import { builtRelease } from '../support/processes/build-release.mjs';
import { findPrograms } from '../support/processes/programs.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { pause, runServers } from './slow-machines/servers.mjs';

const HOSTS = [1, 2, 3].map((number) => `127.0.170.${number}`);
const text = { type: 'string' };
const options = { only: text, with: text, mixed: text, rounds: { ...text, default: '3' } };
const { values } = parseArgs({ options, strict: false });
const programs = values.with === 'consul' ? findPrograms('consul') : {};
const revision = values.mixed ?? (values.with === 'consul' ? undefined : values.with);
const release = revision && (await builtRelease(revision, console.log));

/** Konsul writes its log with O_DSYNC, so there the writes themselves must be slow. */
function slowDisk(syncMs) {
  const calls = programs.consul ? 'fsync,fdatasync' : 'fsync,fdatasync,pwrite64';
  const delays = ['-e', `trace=${calls}`, '-e', `inject=${calls}:delay_enter=${syncMs * 1000}`];
  return ['strace', '-D', '-f', '--seccomp-bpf', '-o', '/dev/null', ...delays];
}

function withServers(entry, work) {
  const specs = HOSTS.map((host, at) => ({
    host,
    entry,
    checkout: values.mixed && at > 0 ? undefined : release,
    programLine: programs.consul && [programs.consul],
  }));
  return runServers(specs, work);
}

/** Each part measures, and its `holds` judges the figures. */
const PARTS = {
  disks: {
    measure: () =>
      withServers(slowDisk(300), async (all) => ({ kill: await all.failOver('SIGKILL') })),
    holds: ({ firstLeader, kill }) => firstLeader <= 60 && kill <= 10,
  },
  healthy: {
    async measure() {
      const figures = { kill: [], freeze: [] };
      for (let round = 0; round < Number(values.rounds); round += 1) {
        for (const [name, signal] of Object.entries({ kill: 'SIGKILL', freeze: 'SIGSTOP' }))
          await withServers([], async (all) => figures[name].push(await all.failOver(signal)));
      }
      return figures;
    },
    holds: ({ kill, freeze }) => Math.min(...kill) < 1 && Math.min(...freeze) < 1,
  },
  pauses: {
    measure: () =>
      withServers([], (servers) =>
        servers.underWrites(async () => {
          for (let count = 0; count < 10; count += 1)
            await pause(await servers.leader(), 700, 5300);
        }),
      ),
    // A server with fixed timeouts campaigns in each pause.
    holds: ({ elections }) => elections <= (values.mixed ? 12 : 2),
  },
  starved: {
    measure: () =>
      withServers([], (servers) =>
        servers.underWrites(async () => {
          const starve = async (server, at) => {
            await delay(33 * at);
            for (let count = 0; count < 600; count += 1) await pause(server, 80, 20);
          };
          await Promise.all(servers.all.map(starve));
        }),
      ),
    holds: ({ elections, writes, failedWrites }) => elections <= 2 && failedWrites <= writes / 20,
  },
  idle: {
    measure: () =>
      withServers([], async (servers) => {
        await delay(30_000);
        const { pid } = await servers.leader();
        const { cpuS } = useOf(pid);
        await delay(60_000);
        return { leaderCpuS: Number((useOf(pid).cpuS - cpuS).toFixed(2)) };
      }),
    holds: () => true,
  },
};

if (programs !== undefined && isInOwnNetwork()) {
  ip('link set lo up');
  for (const name of values.only?.split(',') ?? Object.keys(PARTS)) {
    const figures = await PARTS[name].measure().catch((error) => ({ error: error.message }));
    const holds = values.with !== undefined || (!figures.error && PARTS[name].holds(figures));
    console.log(`${holds ? '' : 'DOES NOT HOLD: '}${name} ${JSON.stringify(figures)}`);
    if (!holds) process.exitCode = 1;
  }
}
