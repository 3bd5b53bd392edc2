// A service that watches a global key. The key's value tells the service how to break.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';

export const KEY = 'global/app';
const PORT = 8080;
const TTL_MS = 3000;
const WAIT_MS = 60_000;

/** The faults. A value such as `hang-7` causes one; all other values are good. */
export const FAULTS = ['error', 'refuse', 'hang', 'vanish', 'heartbeat', 'newcomer'];

export class FragileService {
  /** Every value that the service has read, with the time of its arrival. */
  seen = [];
  #agent;
  #server;
  #fault;

  constructor(agent) {
    this.#agent = agent;
    this.#server = createServer((_request, response) => {
      if (this.#fault === 'hang') return;
      response.statusCode = this.#fault === 'error' ? 500 : 200;
      response.end(this.#fault === 'error' ? 'cannot parse the configuration' : 'ok');
    });
  }

  get value() {
    return this.seen.at(-1)?.value;
  }

  /** Registers the service. It then follows the key until the process ends. */
  async start() {
    await this.#listen();
    await this.#register();
    setInterval(() => {
      if (this.#fault === 'heartbeat') return;
      this.#agent.put('/v1/agent/check/pass/heartbeat?note=alive').catch(() => undefined);
    }, TTL_MS / 10);
    void this.#follow();
  }

  async #follow() {
    for (let index = 0; ;) {
      try {
        const path = `/v1/kv/${KEY}?raw&index=${index}&wait=30s`;
        const answer = await this.#agent.http(path, { timeoutMs: WAIT_MS });
        if (answer.status !== 200) throw new Error(answer.text);
        ({ index } = answer);
        if (answer.text === this.value) continue;
        this.seen.push({ value: answer.text, atMs: performance.now() });
        await this.#become(FAULTS.find((fault) => answer.text.startsWith(`${fault}-`)));
      } catch {
        await delay(100);
      }
    }
  }

  async #become(fault) {
    const before = this.#fault;
    this.#fault = fault;
    if (before === 'refuse') await this.#listen();
    if (before === 'vanish') await this.#register();
    if (before === 'newcomer') await this.#agent.put('/v1/agent/service/deregister/app-2');
    if (fault === 'refuse') this.#server.close().closeAllConnections();
    if (fault === 'vanish') await this.#agent.put('/v1/agent/service/deregister/app');
    if (fault === 'newcomer') {
      // A second instance starts with the bad value, and never becomes healthy.
      const instance = { ID: 'app-2', Name: 'app', Check: { TTL: '1h' } };
      await this.#agent.put('/v1/agent/service/register', instance);
    }
  }

  async #listen() {
    await once(this.#server.listen(PORT, this.#agent.host), 'listening');
  }

  #register() {
    const url = `http://${this.#agent.host}:${PORT}`;
    return this.#agent.put('/v1/agent/service/register', {
      Name: 'app',
      Checks: [
        { CheckID: 'answers', HTTP: url, Interval: '1s', Timeout: '2s' },
        { CheckID: 'heartbeat', TTL: `${TTL_MS}ms` },
      ],
    });
  }
}
