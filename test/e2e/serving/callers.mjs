// Programs that depend on dc1. Each sends one request at a time, so a request that hangs stops it.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '../../support/processes/agent-process.mjs';

const PAUSE_MS = 250;
/** Far more often than a TTL of 10 s needs, so that a pause can be measured. */
const RENEW_MS = 500;

export class Callers {
  /** The sessions and locks that have ended. */
  ended = [];
  #courses = [];
  /** For each value of the counter, the time at which a higher one was acknowledged. */
  #outdatedAtMs = [];
  #prefix = `serving/${randomUUID()}`;
  #isStopped = false;

  /**
   * @param near - callers at the client agents of dc1, and `far` at agents of other datacenters. A
   *   caller has `agent.name`, and `ask(line, body)`.
   * @param witness - a caller at a server of dc1 that stays in service. It writes the watched key.
   */
  async start({ near, far, witness, hasGlobalData }) {
    const counter = `kv/${this.#prefix}/counter`;
    await witness.ask(`PUT ${counter}`, '0');
    void this.#count(witness, counter);
    for (const caller of [...near, ...far]) {
      const key = `${this.#prefix}/${caller.agent.name}`;
      const where = near.includes(caller) ? 'near' : 'far';
      void this.#repeat(`${where} writes`, caller, `PUT kv/${key}?dc=dc1`, PAUSE_MS);
      void this.#read(`${where} watches`, caller, `${counter}?raw&dc=dc1`, true);
      void this.#read(`${where} watches`, caller, `${counter}?raw&dc=dc1&stale`, true);
      if (where === 'near') {
        void this.#read('stale reads', caller, `${counter}?raw&stale`, false);
        await this.#keepSession(caller);
      }
      if (!hasGlobalData) continue;
      void this.#repeat('global writes', caller, `PUT kv/global/${key}?durable`, PAUSE_MS);
      await this.#keepLock(caller, `global/${key}-lock`);
    }
  }

  stop() {
    this.#isStopped = true;
  }

  /** The longest time for which any caller of each kind was not served, in a span of time. */
  longestWaits(fromMs, untilMs) {
    const waits = {};
    for (const { kind, served } of this.#courses) {
      let sinceMs = fromMs;
      for (const { atMs, value } of [...served, { atMs: untilMs }]) {
        waits[kind] = Math.max(waits[kind] ?? 0, Math.min(atMs, untilMs) - sinceMs);
        // A reader is served until the value that it has seen last is replaced.
        const servedUntilMs = value === undefined ? atMs : (this.#outdatedAtMs[value] ?? Infinity);
        sinceMs = Math.max(sinceMs, servedUntilMs);
      }
    }
    return waits;
  }

  #begin(kind) {
    const served = [];
    this.#courses.push({ kind, served });
    return served;
  }

  async #count(witness, counter) {
    for (let value = 1; !this.#isStopped; value += 1) {
      const { status } = await witness.ask(`PUT ${counter}`, String(value)).catch(() => ({}));
      while (status === 200 && this.#outdatedAtMs.length < value) {
        this.#outdatedAtMs.push(performance.now());
      }
      await delay(PAUSE_MS);
    }
  }

  async #repeat(kind, caller, line, pauseMs, hasEnded = () => false) {
    const served = this.#begin(kind);
    while (!this.#isStopped) {
      const answer = await caller
        .ask(line, line.startsWith('PUT kv') ? randomUUID() : '')
        .catch(() => ({}));
      if (hasEnded(answer)) return void this.ended.push(`${kind} at ${caller.agent.name}`);
      if (answer.status === 200) served.push({ atMs: performance.now() });
      await delay(pauseMs);
    }
  }

  async #read(kind, caller, path, isBlocking) {
    const served = this.#begin(kind);
    for (let index = '0'; !this.#isStopped;) {
      const line = `GET ${path}${isBlocking ? `&index=${index}` : ''}`;
      const { status, headers, text } = await caller.ask(line).catch(() => ({}));
      index = headers?.['x-consul-index'] ?? index;
      if (status === 200) served.push({ atMs: performance.now(), value: Number(text) });
      if (!isBlocking || status !== 200) await delay(PAUSE_MS);
    }
  }

  async #keepSession(caller) {
    const { ID } = JSON.parse((await caller.ask('PUT session/create', { TTL: '10s' })).text);
    const hasEnded = ({ status }) => status === 404;
    void this.#repeat('sessions', caller, `PUT session/renew/${ID}`, RENEW_MS, hasEnded);
  }

  async #keepLock(caller, key) {
    const holder = randomUUID();
    // A primary that has lost its majority on a busy machine grants its first lock a minute later.
    await eventually(`${caller.agent.name} holds a global lock`, async () => {
      const { text } = await caller.ask(`PUT global/lock/${key}?ttl=10s&acquire=${holder}`, '');
      assert(JSON.parse(text).Held);
    });
    const line = `PUT global/lock/${key}?renew=${holder}`;
    const hasEnded = ({ status, text }) => status === 200 && !JSON.parse(text).Held;
    void this.#repeat('global locks', caller, line, RENEW_MS, hasEnded);
  }
}
