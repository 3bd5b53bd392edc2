// The applications of a fleet's machines, which call only their local agent. The bench runs them
// against real processes, and the simulations on virtual time.
import {
  agentRegistrationOf,
  CHANGE_MS,
  catalogRegistrationOf,
  DNS_TOKEN,
  folderOf,
  instancesOf,
  KEYS_PER_FOLDER,
  LOOKUP_MS,
  nodeOf,
  POLICIES,
  range,
  tokenOf,
  VALUE_BYTES,
  WATCH_WAIT_MS,
} from './model.mjs';

const POLL_MS = 10_000;
const HEARTBEAT_MS = 10_000;
const SESSION_TTL_MS = 15_000;
/** The pause of consul-template between two blocking queries. */
const WATCH_PAUSE_MS = 100;
const RETRY_MS = 500;

/** With fewer agents, the other machines are only in the catalog, so that services keep their size. */
const MACHINE_COUNT_MIN = 20;
/** It shares no factor with the usual sizes, so that changes visit all instances in turn. */
const STRIDE = 11;
/** An answer that differs later than this after a change has another cause. */
const CHANGE_DELAY_MS_MAX = 1_900;

/**
 * Each instance watches two services and a folder, looks up a service by DNS, and polls a key. Each
 * machine holds a lock. See applications.d.mts for the options.
 */
export class Applications {
  failures = [];
  delaysMs = noDelays();
  #options;
  #machineCount;
  #instances;
  /** The time of the last change, by service and by folder. */
  #changedAtMs = new Map();
  #isStopped = false;

  constructor(options) {
    this.#options = options;
    this.#machineCount = Math.max(MACHINE_COUNT_MIN, options.agents.length);
    this.#instances = instancesOf(this.#machineCount);
  }

  async writeData() {
    for (const policy of POLICIES) await this.#write('acl/policy', policy);
    await this.#write('acl/token', DNS_TOKEN);
    for (const service of new Set(this.#instances.map(({ service }) => service))) {
      const keys = range(KEYS_PER_FOLDER).map((key) => `kv/${folderOf(service)}k${key}`);
      await Promise.all(keys.map((key) => this.#write(key, 'x'.repeat(VALUE_BYTES))));
    }
    for (const instance of this.#instances) await this.#write('acl/token', tokenOf(instance));
  }

  async register() {
    for (const instance of this.#instances) {
      await this.#register(instance);
      if (instance.hasTtl && this.#agentOf(instance) !== undefined) {
        void this.#every(HEARTBEAT_MS, () => this.#reportHealth(instance));
      }
    }
  }

  async startCalls(rampMs = 0) {
    const callers = this.#instances.filter((one) => this.#agentOf(one) !== undefined);
    for (const instance of callers) {
      this.#startCallsOf(instance);
      if (rampMs > 0) await this.#options.sleep(rampMs / callers.length);
    }
  }

  startChanges() {
    const change = (machineMs, instances, work) => {
      const pick = (turn) => instances[(turn * STRIDE) % instances.length];
      let count = 0;
      void this.#every(machineMs / this.#machineCount, () => work(pick, count++));
    };
    const withTtl = this.#instances.filter(({ hasTtl }) => hasTtl);
    const probed = this.#instances.filter(({ hasTtl }) => !hasTtl);
    // An instance fails in one turn, and recovers in the next.
    change(CHANGE_MS.health, withTtl, (pick, turn) => this.#flipHealth(pick(turn >> 1)));
    change(CHANGE_MS.key, this.#instances, (pick, turn) => this.#changeKey(pick(turn), turn));
    change(CHANGE_MS.replacement, probed, (pick, turn) => this.#replace(pick(turn), turn));
  }

  forgetDelays() {
    this.delaysMs = noDelays();
  }

  stop() {
    this.#isStopped = true;
  }

  #startCallsOf(instance) {
    const folder = folderOf(instance.service);
    for (const name of instance.upstreams) {
      void this.#watch(instance, `health/service/${name}?passing=1`, name);
    }
    void this.#watch(instance, `kv/${folder}?recurse=`, folder);
    void this.#every(LOOKUP_MS, () => this.#timed('lookup', this.#lookUp(instance)));
    const poll = () => this.#call(instance, 'GET', `kv/${folder}k0`);
    void this.#every(POLL_MS, () => this.#timed('poll', poll()));
    if (instance.slot === 0) void this.#repeat(() => this.#holdLock(instance));
  }

  #register(instance) {
    if (this.#agentOf(instance) === undefined) {
      return this.#write('catalog/register', catalogRegistrationOf(instance));
    }
    const registration = agentRegistrationOf(instance, this.#options.checkTarget);
    return this.#call(instance, 'PUT', 'agent/service/register', registration);
  }

  #reportHealth(instance) {
    const verb = instance.status === 'passing' ? 'pass' : 'fail';
    return this.#call(instance, 'PUT', `agent/check/${verb}/service:${instance.id}`);
  }

  async #lookUp(instance) {
    const upstream = instance.upstreams[Math.floor(this.#options.random() * 2)];
    const name = `${upstream}.service.consul`;
    const addresses = await this.#agentOf(instance).resolve(name);
    if (addresses.length === 0) throw new Error(`${name} has no address`);
  }

  async #watch(instance, path, subject) {
    const { sleep, nowMs, random } = this.#options;
    const query = `${path}&stale=&wait=${WATCH_WAIT_MS}ms`;
    let last;
    await sleep(random() * LOOKUP_MS);
    await this.#repeat(async () => {
      const index = last === undefined ? '' : `&index=${last.headers['x-consul-index']}`;
      const answer = await this.#call(instance, 'GET', query + index);
      const delayMs = nowMs() - this.#changedAtMs.get(subject);
      const isChanged = last !== undefined && answer.text !== last.text;
      if (isChanged && delayMs < CHANGE_DELAY_MS_MAX) this.delaysMs.change.push(delayMs);
      last = answer;
      await sleep(WATCH_PAUSE_MS);
    });
  }

  /** Rejects when the session is lost. */
  async #holdLock(instance) {
    const { sleep, random } = this.#options;
    const put = (path, body) => this.#call(instance, 'PUT', path, body);
    await sleep(random() * SESSION_TTL_MS);
    const { ID } = JSON.parse((await put('session/create', { TTL: `${SESSION_TTL_MS}ms` })).text);
    await put(`kv/lock/${ID}?acquire=${ID}`);
    while (!this.#isStopped) {
      await put(`session/renew/${ID}`);
      await sleep(SESSION_TTL_MS / 2);
    }
  }

  #flipHealth(instance) {
    instance.status = instance.status === 'passing' ? 'critical' : 'passing';
    this.#changedAtMs.set(instance.service, this.#options.nowMs());
    const hasAgent = this.#agentOf(instance) !== undefined;
    return hasAgent ? this.#reportHealth(instance) : this.#register(instance);
  }

  #changeKey({ service }, turn) {
    this.#changedAtMs.set(folderOf(service), this.#options.nowMs());
    return this.#write(`kv/${folderOf(service)}k1`, String(turn).padEnd(VALUE_BYTES));
  }

  async #replace(instance, turn) {
    const oldId = instance.id;
    this.#changedAtMs.delete(instance.service);
    instance.id = `i${instance.number}-${turn}`;
    await this.#register(instance);
    if (this.#agentOf(instance) === undefined) {
      await this.#write('catalog/deregister', { Node: nodeOf(instance), ServiceID: oldId });
    } else {
      await this.#call(instance, 'PUT', `agent/service/deregister/${oldId}`);
    }
  }

  #agentOf({ machine }) {
    return this.#options.agents[machine];
  }

  #call(instance, method, path, body) {
    return send(this.#agentOf(instance), method, path, { token: instance.secret, body });
  }

  #write(path, body) {
    const { server, managementSecret } = this.#options;
    return send(server, 'PUT', path, { token: managementSecret, body });
  }

  async #timed(kind, call) {
    const atMs = this.#options.nowMs();
    await call;
    this.delaysMs[kind].push(this.#options.nowMs() - atMs);
  }

  /** Starts `work` once in each period, however long it takes. */
  async #every(periodMs, work) {
    const { sleep, random } = this.#options;
    await sleep(random() * periodMs);
    while (!this.#isStopped) {
      work().catch((error) => this.#fail(error));
      await sleep(periodMs);
    }
  }

  /** Starts `work` again whenever it ends. */
  async #repeat(work) {
    while (!this.#isStopped) {
      try {
        await work();
      } catch (error) {
        this.#fail(error);
        await this.#options.sleep(RETRY_MS);
      }
    }
  }

  #fail(error) {
    if (!this.#isStopped) this.failures.push(error.message);
  }
}

/** @returns {Record<string, number[]>} */
function noDelays() {
  return { poll: [], lookup: [], change: [] };
}

async function send(agent, method, path, options) {
  const answer = await agent.request(method, `/v1/${path}`, options);
  if (answer.status !== 200) throw new Error(`${method} ${path}: ${answer.status} ${answer.text}`);
  return answer;
}
