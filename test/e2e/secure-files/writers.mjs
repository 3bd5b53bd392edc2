// Writes new local and global keys through client agents, and remembers each acknowledged one.
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '../../support/processes/agent-process.mjs';

const PAUSE_MS = 200;

export class Writers {
  #agents;
  #loops;
  #isRunning = true;
  #acknowledged = [];
  #reportedCount = 0;
  #failures = [];
  #slowestMs = 0;
  #underWay = new Set();

  /** @param agents - one in each datacenter. */
  constructor(agents) {
    this.#agents = agents;
    this.#loops = agents.flatMap((agent) =>
      ['local', 'global'].map(async (kind) => {
        for (let count = 0; this.#isRunning; count += 1) {
          const write = this.#write(agent, `${kind}/${agent.name}/${count}`);
          this.#underWay.add(write);
          await write;
          this.#underWay.delete(write);
          await delay(PAUSE_MS);
        }
      }),
    );
  }

  async #write(agent, key) {
    const startedAtMs = performance.now();
    try {
      assert.equal(await agent.put(`/v1/kv/${key}`, key), 'true');
      this.#acknowledged.push({ agent, key });
    } catch (error) {
      this.#failures.push(error.message);
    }
    this.#slowestMs = Math.max(this.#slowestMs, performance.now() - startedAtMs);
  }

  /** Prints the writes since the last report. Rejects if one has failed, unless `mayFail` is set. */
  async report(phase, { mayFail = false } = {}) {
    await Promise.all(this.#underWay);
    const count = this.#acknowledged.length - this.#reportedCount;
    const failures = this.#failures.splice(0);
    const slowest = `the slowest took ${Math.round(this.#slowestMs)} ms`;
    console.log(
      `${phase}: ${count} writes were acknowledged, ${failures.length} failed, ${slowest}`,
    );
    this.#reportedCount = this.#acknowledged.length;
    this.#slowestMs = 0;
    assert.ok(count > 0);
    if (!mayFail) assert.deepEqual(failures, []);
  }

  async stop() {
    this.#isRunning = false;
    await Promise.all(this.#loops);
  }

  /** Checks that the datacenter of each reader has its own acknowledged writes, and all global ones. */
  async checkAll(readers = this.#agents) {
    for (const reader of readers) {
      await eventually(`${reader.name} has every write`, async () => {
        const held = new Set(await reader.get('/v1/kv/?keys'));
        const lost = this.#acknowledged.filter(
          ({ agent, key }) => (agent === reader || key.startsWith('global/')) && !held.has(key),
        );
        assert.deepEqual(
          lost.map(({ key }) => key),
          [],
        );
      });
    }
    console.log(
      `of ${this.#acknowledged.length} acknowledged writes, ${readers.length} readers miss none`,
    );
  }
}
