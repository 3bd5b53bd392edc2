// Instances of `web` without a local agent. Each registers once and then sends heartbeats. Their calls
// go to the servers in turn, as through a load balancer.
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';

const TTL_MS = 6000;
/** A silent instance would have expired after two TTLs and a second. The rest is a margin. */
export const PAST_EXPIRY_MS = 2 * TTL_MS + 3000;
/** The block `agentless` for the test's own connections. */
export const CALLERS = { callers: ['127.0.0.1/32'] };

const BEAT_MS = TTL_MS / 3;
const LOOK_MS = 250;

export class Fleet {
  /** The servers behind the load balancer. */
  servers;
  /** While this is true, no heartbeat is sent, as if the load balancer had failed. */
  isSilent = false;
  #ids = new Set();
  #turn = 0;

  constructor(servers) {
    this.servers = servers;
    setInterval(() => this.#beat(), BEAT_MS).unref();
  }

  /** Registers the instances `web-N`, each at an address of its own. */
  async register(...numbers) {
    for (const number of numbers) {
      const Check = { TTL: `${TTL_MS}ms`, Status: 'passing' };
      const instance = { ID: `web-${number}`, Name: 'web', Address: `10.7.0.${number}`, Check };
      await this.#call('service/register', instance);
      this.#ids.add(instance.ID);
    }
  }

  async deregister(number) {
    this.#ids.delete(`web-${number}`);
    await this.#call(`service/deregister/web-${number}`);
  }

  /** The sorted ids of the passing instances. */
  async served() {
    const entries = await this.#atAnyServer((one) => one.get('/v1/health/service/web?passing'));
    return entries.map(({ Service }) => Service.ID).sort();
  }

  /** Runs `work`, and rejects if a living instance is unserved meanwhile. @returns the count of polls. */
  async staysServed(work) {
    let [isWorking, count] = [true, 0];
    const watch = async () => {
      for (; isWorking; await delay(LOOK_MS)) {
        const served = await this.served();
        const unserved = [...this.#ids].filter((id) => !served.includes(id));
        assert.deepEqual(unserved, [], `living instances are unserved: ${unserved}`);
        count += 1;
      }
    };
    await Promise.all([watch(), work().finally(() => (isWorking = false))]);
    return count;
  }

  #beat() {
    if (this.isSilent) return;
    // Clients ignore a failed heartbeat. Its effect shows in the catalog.
    for (const id of this.#ids) this.#call(`check/pass/service:${id}`).catch(() => {});
  }

  #call(path, body) {
    return this.#atAnyServer((server) => server.put(`/v1/agent/${path}`, body));
  }

  /** Tries the servers in turn, until one succeeds. */
  async #atAnyServer(request) {
    this.#turn += 1;
    const { servers } = this;
    for (let [at, left] = [this.#turn, servers.length]; ; at += 1) {
      try {
        return await request(servers[at % servers.length]);
      } catch (error) {
        left -= 1;
        if (left === 0) throw error;
      }
    }
  }
}
