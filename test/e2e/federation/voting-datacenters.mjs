// Three closed datacenters that elect their primary, and the writers that keep them busy.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { eventually } from '../../support/processes/agent-process.mjs';

const FEDERATION = 'operator/federation';
const OPEN_WRITES_MAX = 150;

/** Starts the datacenters, links each with each, and waits until all three vote. */
export async function startVoters(fleet, { hasWitness = false, firstEntry, serverCount = 3 } = {}) {
  await fleet.secure();
  const datacenters = [1, 2, 3].map((number) => {
    const isWitness = hasWitness && number === 3;
    const serverConfig = {
      global_data: isWitness ? { witness: true } : { automatic_failover: true },
    };
    const serverEntry = number === 1 ? firstEntry : undefined;
    return fleet.datacenter(number, {
      serverCount: isWitness ? 1 : serverCount,
      serverConfig,
      serverEntry,
    });
  });
  for (const [at, dc] of datacenters.entries()) {
    await dc.startServers();
    if (at > 0) await dc.linkWith(datacenters[0]);
    await eventually(`${dc.name} has tokens`, async () => {
      await dc.server.run('datacenter federate -primary=dc1 -yes');
      await dc.server.get('acl/token/self');
    });
    if (at === 2) await dc.linkWith(datacenters[1]);
    await dc.clientAgent.start();
  }
  await wholePrimary(datacenters);
  return datacenters;
}

/** Waits until all datacenters vote and are in sync. @returns the primary, and its status. */
export function wholePrimary(datacenters) {
  return eventually('three datacenters vote, and are in sync', async () => {
    const all = await Promise.all(datacenters.map((dc) => dc.client.get(FEDERATION)));
    assert.deepEqual(all.map(({ State }) => State).sort(), ['level', 'level', 'open']);
    assert.equal(new Set(all.map(({ Primary, Epoch }) => `${Primary} ${Epoch}`)).size, 1);
    const at = all.findIndex(({ State }) => State === 'open');
    assert.equal(all[at].Election?.FailureTolerance, 1);
    return { primary: datacenters[at], status: all[at] };
  });
}

/** Drops all packets between a datacenter and the others. @returns a function that ends this. */
export function cutOff(dc, others) {
  const rules = others.flatMap((other) => {
    const [near, far] = [dc, other].map(({ hostOf }) => `${hostOf(0)}/24`);
    return [
      ['-s', near, '-d', far],
      ['-s', far, '-d', near],
    ];
  });
  const change = (verb) => {
    for (const rule of rules) execFileSync('iptables', [verb, 'INPUT', ...rule, '-j', 'DROP']);
  };
  change('-A');
  return () => change('-D');
}

/** Writes new global keys through each datacenter's client agent. Every second one has `?durable`. */
export class GlobalWriters {
  /** The acknowledged writes: `key`, `dc`, `isDurable`, `startedAtMs` and `endedAtMs`. */
  acknowledged = [];
  failedCount = 0;
  #open = new Set();
  #timers;

  constructor(datacenters, { prefix, intervalMs }) {
    this.#timers = datacenters.map((dc) => {
      let count = 0;
      return setInterval(() => {
        if (this.#open.size >= OPEN_WRITES_MAX * datacenters.length) return;
        count += 1;
        const write = this.#write(dc, `${prefix}${dc.name}/${count}`, count % 2 === 0);
        this.#open.add(write);
        void write.then(() => this.#open.delete(write));
      }, intervalMs);
    });
  }

  async #write(dc, key, isDurable) {
    const startedAtMs = performance.now();
    const line = `PUT kv/${key}${isDurable ? '?durable' : ''}`;
    const answer = await dc.client.ask(line, key).catch(() => undefined);
    if (answer?.status !== 200) this.failedCount += 1;
    else this.acknowledged.push({ key, dc, isDurable, startedAtMs, endedAtMs: performance.now() });
  }

  async stop() {
    for (const timer of this.#timers) clearInterval(timer);
    await Promise.all(this.#open);
  }
}
