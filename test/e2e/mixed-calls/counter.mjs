// A key that counts upwards, and the applications that read it through client agents.
import { setTimeout as delay } from 'node:timers/promises';
import { call, put } from '../../support/load/catalogue/api.mjs';

const PATH = '/v1/kv/app/counter';
/** Most reads find the key unchanged, so that they get a cached answer. */
const [WRITE_MS, READ_MS] = [300, 60];
/** A cached stale answer may lag this far behind the agent's server. */
const STALE_MS = 1000;
const WAIT = '5s';

export class Counter {
  /** The newest value whose write was acknowledged. */
  value = 0;
  /** The broken promises. @type {string[]} */
  problems = [];
  #token;
  #requestCounts = new Map();
  /** The last value of each blocking query, by a description of that query. */
  #watched = new Map();

  /** @param token - the secret with which the applications read. */
  constructor(token) {
    this.#token = token;
  }

  /** The requests that the applications have sent to a client agent. */
  requestCountOf(client) {
    return this.#requestCounts.get(client) ?? 0;
  }

  /** The blocking queries that lack the last write. */
  outdatedQueries() {
    return [...this.#watched].filter(([, value]) => value !== this.value).map(([query]) => query);
  }

  async increment({ host }) {
    await put(host, PATH, String(this.value + 1));
    this.value += 1;
  }

  /**
   * Writes at the leader, and reads in both modes at each client agent, until `signal` aborts.
   *
   * @param serverOf - the server of each client agent.
   */
  async writeAndRead(leader, serverOf, signal) {
    const repeat = async (pauseMs, work) => {
      for (; !signal.aborted; await delay(pauseMs)) await work();
    };
    const reads = [...serverOf].flatMap(([client, server]) => {
      const history = [];
      return [
        repeat(READ_MS, () => this.#read(client, '', this.value)),
        repeat(READ_MS, () => this.#readStale(client, server, history)),
      ];
    });
    await Promise.all([repeat(WRITE_MS, () => this.increment(leader)), ...reads]);
  }

  /** Starts a blocking query that lasts as long as the process. */
  watch(client, mode) {
    const query = `the ${mode || 'default'} query at ${client.name}`;
    const repeat = async () => {
      for (let index = 0; ;) {
        const floor = mode === '' ? this.value : (this.#watched.get(query) ?? 0);
        const answer = await this.#read(client, `${mode}&index=${index}&wait=${WAIT}`, floor);
        this.#watched.set(query, Number(answer.body));
        index = Number(answer.headers['x-consul-index']);
      }
    };
    repeat().catch((error) => this.problems.push(`${query} has ended: ${error.message}`));
  }

  /** @param history - the values that the server has shown, each with a time by which it had them. */
  async #readStale(client, server, history) {
    const { body } = await call(server.host, `${PATH}?raw&stale`);
    history.push({ value: Number(body), atMs: performance.now() });
    const due = history.findLast(({ atMs }) => atMs < performance.now() - STALE_MS);
    await this.#read(client, 'stale', due?.value ?? 0);
  }

  /** Notes a problem if the answer is below `floor`. Rejects if the read fails. */
  async #read(client, parameters, floor) {
    this.#requestCounts.set(client, this.requestCountOf(client) + 1);
    const path = `${PATH}?raw&${parameters}`;
    const answer = await call(client.host, path, { token: this.#token });
    if (answer.status !== 200)
      throw new Error(`${client.name} ${path}: ${answer.status} ${answer.body}`);
    if (Number(answer.body) < floor) {
      this.problems.push(`${client.name} ${path}: ${answer.body}, but ${floor} is due`);
    }
    return answer;
  }
}
