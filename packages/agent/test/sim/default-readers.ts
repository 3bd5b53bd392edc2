// Reads in the default consistency mode, of which the applications of machines.ts make only polls.
import type { ApiAnswer, SimulatedAgent } from '../../src/testing/index.js';
import type { Machines } from './machines.js';

export const SETTING_COUNT = 20;
const WATCHED_KEYS = ['watched/changing', 'watched/constant', 'watched/other'] as const;
const [CHANGING_KEY] = WATCHED_KEYS;
const SETTING_KEYS = Array.from({ length: SETTING_COUNT }, (_, at) => `settings/${at}`);
const RETRY_MS = 500;

/** On each machine, a program watches some keys, and reads its settings on demand. */
export class DefaultReaders {
  /** The failed requests, and the answers that lacked an acknowledged write. */
  readonly failures: string[] = [];
  readonly #machines: Machines;
  /** The value of the changing key that each machine's watcher has. */
  readonly #seen = new Map<string, string>();
  #version = 0;

  constructor(machines: Machines) {
    this.#machines = machines;
  }

  async start(): Promise<void> {
    for (const key of [...WATCHED_KEYS, ...SETTING_KEYS]) await this.#write(key, '0');
    for (const client of this.#machines.clients)
      for (const key of WATCHED_KEYS) void this.#watch(client, key);
  }

  /** Changes a watched key, and reads it on one machine after the write is acknowledged. */
  async change(): Promise<void> {
    const { clients } = this.#machines;
    this.#version += 1;
    const version = this.#version;
    await this.#write(CHANGING_KEY, String(version));
    const client = clients[version % clients.length] as SimulatedAgent;
    const answer = await this.#read(client, `${CHANGING_KEY}?raw`);
    if (answer !== undefined && Number(answer.text) < version)
      this.failures.push(`${client.name} has read ${answer.text} after the write of ${version}`);
  }

  /** The machines whose watcher lacks the last change. */
  outdatedWatchers(): string[] {
    const names = this.#machines.clients.map(({ name }) => name);
    return names.filter((name) => this.#seen.get(name) !== String(this.#version));
  }

  /** Reads all settings at once on every machine. They never change. */
  async readSettings(): Promise<void> {
    await Promise.all(
      this.#machines.clients.flatMap((client) =>
        SETTING_KEYS.map((key) => this.#read(client, `${key}?raw`)),
      ),
    );
  }

  async #watch(client: SimulatedAgent, key: string): Promise<never> {
    for (let index = 0; ;) {
      const answer = await this.#read(client, `${key}?raw&index=${index}&wait=60s`);
      if (answer === undefined) await this.#machines.federation.sleep(RETRY_MS);
      else {
        index = Number(answer.headers['x-consul-index']);
        if (key === CHANGING_KEY) this.#seen.set(client.name, answer.text);
      }
    }
  }

  async #read(client: SimulatedAgent, path: string): Promise<ApiAnswer | undefined> {
    const answer = await client.request('GET', `/v1/kv/${path}`);
    if (answer.status === 200) return answer;
    this.failures.push(`${client.name} ${path}: ${answer.status} ${answer.text}`);
    return undefined;
  }

  async #write(key: string, body: string): Promise<void> {
    const server = this.#machines.servers.find(({ running }) => running) as SimulatedAgent;
    const { status, text } = await server.request('PUT', `/v1/kv/${key}`, { body });
    if (status !== 200) throw new Error(`the write of ${key} has failed: ${status} ${text}`);
  }
}
