// Three server processes at the default settings, with access control.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { AgentProcess, eventually } from '../../support/processes/agent-process.mjs';

const token = randomUUID();

export const secondsSince = (startMs) => Number(((performance.now() - startMs) / 1000).toFixed(2));

class Servers {
  constructor(directory, specs) {
    this.all = specs.map(
      (spec, at) =>
        new AgentProcess({
          name: `server-${at + 1}`,
          ...spec,
          directory,
          token,
          flags: ['-server', '-bootstrap-expect=3'],
          config: {
            disable_update_check: true,
            primary_datacenter: 'dc1',
            retry_join: specs.map(({ host }) => host),
            retry_interval: '1s',
            acl: { enabled: true, default_policy: 'deny', tokens: { master: token, agent: token } },
          },
        }),
    );
  }

  /** @returns the seconds until the first leader, and until the first write. */
  async start() {
    const startMs = performance.now();
    for (const server of this.all) server.launch();
    await this.leader();
    const firstLeader = secondsSince(startMs);
    await eventually('a write', () => this.all[0].put('/v1/kv/first', 'x'));
    return { firstLeader, firstWrite: secondsSince(startMs) };
  }

  leader() {
    return eventually('a leader', async () => {
      const address = await this.all[0].get('/v1/status/leader');
      return this.all.find(({ host }) => address.startsWith(`${host}:`)) ?? assert.fail('none');
    });
  }

  async term() {
    return Number((await (await this.leader()).get('/v1/agent/self')).Stats.raft.term);
  }

  /** Sends the leader a signal. @returns the seconds until a later write at a follower succeeds. */
  async failOver(signal) {
    const leader = await this.leader();
    const follower = this.all.find((one) => one !== leader);
    await delay(2000);
    const startMs = performance.now();
    leader.signal(signal);
    let seconds;
    while (seconds === undefined && secondsSince(startMs) < 60) {
      await delay(50);
      follower.put('/v1/kv/after', 'x').then(
        () => {
          seconds ??= secondsSince(startMs);
        },
        () => undefined,
      );
    }
    return seconds ?? Infinity;
  }

  /** Writes five times a second while `work` runs. */
  async underWrites(work) {
    const termBefore = await this.term();
    const writes = [];
    const write = () => this.all[writes.length % 3].put('/v1/kv/load', `${writes.length}`);
    const timer = setInterval(() => writes.push(write().then(Boolean, () => false)), 200);
    await work().finally(() => clearInterval(timer));
    const failedWrites = (await Promise.all(writes)).filter((isDone) => !isDone).length;
    return { elections: (await this.term()) - termBefore, writes: writes.length, failedWrites };
  }
}

/**
 * Starts fresh servers, and ends them after `work`.
 *
 * @param specs - each server's `host` and further keys for its `AgentProcess`.
 * @returns the figures of the start and of `work`.
 */
export async function runServers(specs, work) {
  const directory = await mkdtemp(join(tmpdir(), 'konsul-slow-'));
  const servers = new Servers(directory, specs);
  try {
    return { ...(await servers.start()), ...(await work(servers)) };
  } finally {
    await Promise.all(servers.all.map((server) => server.stop('SIGKILL')));
    await rm(directory, { recursive: true, maxRetries: 5 });
  }
}

export async function pause(server, pausedMs, runningMs) {
  server.signal('SIGSTOP');
  await delay(pausedMs);
  server.signal('SIGCONT');
  await delay(runningMs);
}
