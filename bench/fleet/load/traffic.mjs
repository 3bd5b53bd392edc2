// The requests of a fleet, and the changes beside them. Every answer is checked.
import { setTimeout as sleep } from 'node:timers/promises';
import { randomBelow, seededRng } from '@konsul/runtime/internal';
import { contentOf, HttpConnection } from '../../../test/support/load/http-connection.mjs';
import { countOf, heartbeatPath } from '../../agent/consul/access-control.mjs';
import { range } from '../../agent/speed/data.mjs';
import { ConnectionPool } from './connection-pool.mjs';
import { registrationOf, SERVICE_COUNT, serviceOf, upstreamsOf } from './model.mjs';

const POLL_MS = 5_000;
const HEARTBEAT_MS = 10_000;
const HEALTH_CHANGE_MS = 200;
const NEW_TOKEN_MS = 500;
const NEW_POLICY_MS = 10_000;
const RETRY_MS = 500;
/** An answer that is still missing this long after the end of the load is a failure. */
const DRAIN_MS_MAX = 10_000;
const DRAIN_POLL_MS = 50;
/** It shares no factor with the number of services, so that all of them change in turn. */
const SERVICE_STEP = 37;
const INDEX = /^x-consul-index: *(\d+)/im;
const [INSTANCE_MARK, KEY_MARK] = [Buffer.from('"Checks":'), Buffer.from('"Key":')];

export class Traffic {
  /** The delays in ms of all that began while `isMeasured` was set. */
  delays = {
    change: /** @type {number[]} */ ([]),
    poll: /** @type {number[]} */ ([]),
    heartbeat: /** @type {number[]} */ ([]),
  };
  isMeasured = false;
  /** Failures count from the first request on, also outside the measurement. */
  failureCount = 0;
  firstFailure = '';
  #model;
  #server;
  #agents;
  #ttlCheckCount;
  #rng = seededRng(1);
  #timers = [];
  #connections = [];
  #openCallCount = 0;
  #isClosed = false;
  /** Only the first instance of a service changes. Its number is that of the service. */
  #health = range(SERVICE_COUNT).map(() => ({ isPassing: true, atMs: 0, isMeasured: false }));
  #watchers = [];

  /** The instances are spread over the endpoints `agents`, and changes go to `server`. */
  constructor({ model, server, agents, ttlCheckCount }) {
    this.#model = model;
    const poolAt = (endpoint) => this.#keep(new ConnectionPool(endpoint));
    this.#server = poolAt(server);
    this.#agents = agents.map((endpoint) => ({
      endpoint,
      pools: { poll: poolAt(endpoint), heartbeat: poolAt(endpoint) },
    }));
    this.#ttlCheckCount = ttlCheckCount;
  }

  /** Resolves when each watch of the instance has its first answer, and rejects if one is wrong. */
  async startWatches(instance) {
    const { agent, token, folder } = this.#callerOf(instance);
    for (const service of upstreamsOf(instance)) {
      const path = `/v1/health/service/s${service}?passing`;
      await this.#watch(agent, { path, token }, this.#healthReader(instance, service));
    }
    await this.#watch(agent, { path: `${folder}?recurse`, token }, (content) =>
      demandCount(KEY_MARK, content, this.#model.visibleKeyCount(instance)),
    );
  }

  /** Opens the connections for polls and heartbeats, so that no handshake delays one of them. */
  async openPools() {
    for (const { pools } of this.#agents) {
      await Promise.all([pools.poll.open(), pools.heartbeat.open()]);
    }
  }

  /** Starts the polls and heartbeats of an instance. */
  startCalls(instance) {
    const { agent, token, folder } = this.#callerOf(instance);
    const poll = { path: `${folder}k0`, token };
    const sendPoll = async () => demandCount(KEY_MARK, await this.#timed('poll', agent, poll), 1);
    this.#every(POLL_MS, oneAtATime('poll', sendPoll));
    const check = Math.floor(instance / this.#agents.length) % this.#ttlCheckCount;
    const heartbeat = { method: 'PUT', path: heartbeatPath(check), token };
    const sendHeartbeat = () => this.#timed('heartbeat', agent, heartbeat);
    this.#every(HEARTBEAT_MS, oneAtATime('heartbeat', sendHeartbeat));
  }

  /** Starts to change health, and to create tokens and policies that no instance uses. */
  startChanges() {
    let [changeCount, tokenCount, policyCount] = [0, this.#model.tokenCount, 0];
    const write = (path, body) =>
      this.#call(this.#server, { method: 'PUT', path, body: Buffer.from(JSON.stringify(body)) });
    const changeHealth = () => {
      const service = (changeCount++ * SERVICE_STEP) % SERVICE_COUNT;
      const isPassing = !this.#health[service]?.isPassing;
      this.#health[service] = { isPassing, atMs: performance.now(), isMeasured: this.isMeasured };
      const registration = registrationOf(service, isPassing ? 'passing' : 'critical');
      return write('/v1/catalog/register', registration);
    };
    const newToken = () => write('/v1/acl/token', this.#model.tokenOf(tokenCount++));
    const newPolicy = () =>
      write('/v1/acl/policy', {
        Name: `other-${policyCount++}`,
        Rules: 'key "x" { policy = "read" }',
      });
    // Changes fall in the middle of their periods, so that each side has the same ones in its measurement.
    this.#every(HEALTH_CHANGE_MS, changeHealth, HEALTH_CHANGE_MS / 2);
    this.#every(NEW_TOKEN_MS, newToken, NEW_TOKEN_MS / 2);
    this.#every(NEW_POLICY_MS, newPolicy, NEW_POLICY_MS / 2);
  }

  /** Ends the calls and changes, and waits until all are answered and have reached their watchers. */
  async drain() {
    for (const timer of this.#timers) clearTimeout(timer);
    const isBehind = ({ service, isPassing }) => isPassing !== this.#health[service]?.isPassing;
    const missingCount = () => this.#openCallCount + this.#watchers.filter(isBehind).length;
    const endAtMs = performance.now() + DRAIN_MS_MAX;
    while (missingCount() > 0 && performance.now() < endAtMs) await sleep(DRAIN_POLL_MS);
    const count = missingCount();
    if (count > 0) this.#fail(`an answer or a change was missing after ${DRAIN_MS_MAX} ms`, count);
  }

  close() {
    this.#isClosed = true;
    for (const timer of this.#timers) clearTimeout(timer);
    for (const connection of this.#connections) connection.close();
  }

  #callerOf(instance) {
    return {
      agent: this.#agents[instance % this.#agents.length],
      token: this.#model.secretOf(instance),
      folder: `/v1/kv/app/${serviceOf(instance)}/`,
    };
  }

  /** A change has reached a watcher when the content shows it; a new index alone proves nothing. */
  #healthReader(instance, service) {
    const watcher = { service, isPassing: true };
    const mark = Buffer.from(`"ID":"i${service}"`);
    const visibleCount = this.#model.visibleInstanceCount(instance, service);
    this.#watchers.push(watcher);
    return (content) => {
      const isPassing = content.includes(mark);
      demandCount(INSTANCE_MARK, content, visibleCount - (isPassing ? 0 : 1));
      if (isPassing === watcher.isPassing) return;
      watcher.isPassing = isPassing;
      const change = this.#health[service];
      if (change?.isPassing !== isPassing) throw new Error(`an outdated list of s${service}`);
      if (change?.isMeasured) this.delays.change.push(performance.now() - change.atMs);
    };
  }

  /** Resolves after the first answer, and goes on with blocking queries until `close`. */
  async #watch(agent, { path, token }, read) {
    const connection = this.#keep(new HttpConnection(agent.endpoint));
    let index = 0;
    const next = async () => {
      const answer = await send(connection, { path: `${path}&index=${index}`, token });
      index = Number(INDEX.exec(answer.head)?.[1]);
      read(contentOf(answer));
    };
    const follow = async () => {
      while (!this.#isClosed) {
        await next().catch(async (error) => {
          this.#fail(`${path}: ${error.message}`);
          await sleep(RETRY_MS);
        });
      }
    };
    await next();
    void follow();
  }

  /** Starts `work` at a fixed rate, however long it takes. */
  #every(periodMs, work, firstMs = randomBelow(this.#rng, periodMs)) {
    const run = () => work().catch((error) => this.#fail(error.message));
    const begin = () => {
      this.#timers.push(setInterval(run, periodMs));
      run();
    };
    this.#timers.push(setTimeout(begin, firstMs));
  }

  async #timed(kind, agent, request) {
    const [{ isMeasured }, atMs] = [this, performance.now()];
    const content = await this.#call(agent.pools[kind], request);
    if (isMeasured) this.delays[kind].push(performance.now() - atMs);
    return content;
  }

  async #call(pool, request) {
    this.#openCallCount += 1;
    try {
      return contentOf(await send(pool, request));
    } finally {
      this.#openCallCount -= 1;
    }
  }

  /** Remembers a connection or a pool for `close`. */
  #keep(connection) {
    // After a failed start, other instances are still starting.
    if (this.#isClosed) throw new Error('the load has ended');
    this.#connections.push(connection);
    return connection;
  }

  #fail(reason, count = 1) {
    if (this.#isClosed) return;
    this.failureCount += count;
    this.firstFailure ||= reason;
  }
}

/** Fails a call while the one before is open, so that the queue at a slow agent is bounded. */
function oneAtATime(kind, call) {
  let isOpen = false;
  return async () => {
    if (isOpen) throw new Error(`a ${kind} had no answer when the next one was due`);
    isOpen = true;
    await call().finally(() => {
      isOpen = false;
    });
  };
}

async function send(connection, request) {
  const { method = 'GET', path, body, token } = request;
  const answer = await connection.request(method, path, body, token);
  if (answer.status !== 200) throw new Error(`${method} ${path}: ${answer.status} ${answer.body}`);
  return answer;
}

function demandCount(mark, content, expected) {
  const count = countOf(mark, content);
  if (count !== expected) throw new Error(`an answer has ${mark} ${count} times, not ${expected}`);
}
