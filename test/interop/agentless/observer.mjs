// Compares the lists of instances with the truth, twice a second. It reads the list of each living
// server, and that of `@konsul/discovery` through each mode of the balancer.
import { setTimeout as delay } from 'node:timers/promises';
import { discover } from '@konsul/discovery';
import { eventually } from '../../support/processes/agent-process.mjs';
import { BALANCER, PORTS, SERVICE } from './balanced-servers.mjs';

const LOOK_MS = 500;
const PATH = `/v1/health/service/${SERVICE}`;

function viewOf(entries) {
  const idsOf = (list) => list.map(({ Service }) => Service.ID);
  const passes = ({ Checks }) => Checks.every(({ Status }) => Status === 'passing');
  return { listed: idsOf(entries), served: idsOf(entries.filter(passes)) };
}

export class Observer {
  #servers;
  /** The instances with their counts and findings. */
  #records;
  #living;
  #followed = [];
  #looking;
  #isStopped = false;

  constructor(servers, instances) {
    this.#servers = servers;
    this.#records = instances.map((instance) => ({ sampleCount: 0, missCount: 0, ...instance }));
    this.#living = this.#records;
  }

  async follow() {
    const { caFile, token } = this.#servers.access;
    for (const port of Object.values(PORTS)) {
      const options = { agent: `${BALANCER}:${port}`, tls: { caFile }, token, env: {} };
      this.#followed.push(await discover(SERVICE, options));
    }
  }

  /** The ids that each source has `listed` and `served`. Discovery knows only the second. */
  async look() {
    const lists = this.#servers.living.map((server) =>
      server.get(`${PATH}?stale`).then(
        (entries) => [viewOf(entries)],
        // A living server that gives no list serves nobody.
        () => (this.#servers.living.includes(server) ? [viewOf([])] : []),
      ),
    );
    const found = this.#followed.map(({ instances }) => ({
      served: instances.map(({ id }) => id),
    }));
    return [...(await Promise.all(lists)).flat(), ...found];
  }

  start() {
    this.#looking = (async () => {
      for (; !this.#isStopped; await delay(LOOK_MS)) this.#count(await this.look());
    })();
  }

  /** From here on, only instances of this fate must be served. */
  expectOnly(fate) {
    this.#living = this.#records.filter((record) => record.fate === fate);
  }

  /** Notes the instances that have left, and that the leader still lists. */
  async noteGhosts() {
    const { listed } = await this.#leadersView();
    for (const record of this.#records) {
      record.isGhost ||= record.fate === 'leaves' && listed.includes(record.id);
    }
  }

  async servedDead() {
    const { served } = await this.#leadersView();
    return this.#records.filter(({ id, fate }) => fate === 'dies' && served.includes(id));
  }

  /** @returns for each `mode` of the balancer a `summary`, and a list of `faults`. */
  async stop() {
    this.#isStopped = true;
    await this.#looking;
    for (const followed of this.#followed) followed.stop();
    for (const record of await this.servedDead()) record.isServedDead = true;
    const { listed } = await this.#leadersView();
    for (const record of this.#records) {
      record.staysListed = record.fate === 'leaves' && listed.includes(record.id);
    }
    return Object.keys(PORTS).map((mode) => this.#figuresOf(mode));
  }

  #leadersView() {
    const read = async () => viewOf(await this.#servers.living[0].get(PATH));
    return eventually('the leader answers', read);
  }

  #count(views) {
    for (const { served, listed = served } of views) {
      for (const record of this.#living) {
        record.sampleCount += 1;
        if (!served.includes(record.id)) record.missCount += 1;
      }
      for (const record of this.#records) {
        record.isDouble ||= listed.indexOf(record.id) !== listed.lastIndexOf(record.id);
      }
    }
  }

  #figuresOf(mode) {
    const records = this.#records.filter((record) => record.mode === mode);
    const sum = (pick) => records.reduce((total, record) => total + Number(pick(record) ?? 0), 0);
    const [samples, misses] = [sum((it) => it.sampleCount), sum((it) => it.missCount)];
    const countOf = (fate) => sum((it) => it.fate === fate);
    const summary = [
      `a living instance is unserved in ${misses} of ${samples} samples (${Math.round((100 * misses) / samples)}%)`,
      `${sum((it) => it.isDouble)} of ${records.length} are listed twice`,
      `${sum((it) => it.isGhost)} of ${countOf('leaves')} are listed after their deregistration, and ${sum((it) => it.staysListed)} at the end`,
      `${sum((it) => it.isServedDead)} of ${countOf('dies')} dead ones are served at the end`,
    ].join('; ');
    const faults = records.filter(
      (it) => it.missCount > 0 || it.isDouble || it.isGhost || it.staysListed || it.isServedDead,
    );
    return { mode, summary, faults };
  }
}
