// The load that a large fleet puts on one of its five servers, and on its leader.
import { createTlsCredentials } from '@konsul/rpc';
import { addressOf, forEach } from '../../test/support/load/fleet.mjs';
import { contentOf } from '../../test/support/load/http-connection.mjs';
import {
  CHANGE_MS,
  DNS_TOKEN,
  folderOf,
  INSTANCES_PER_MACHINE,
  instancesOf,
  KEYS_PER_FOLDER,
  LOOKUP_MS,
  nodeOf,
  POLICIES,
  range,
  tokenOf,
  VALUE_BYTES,
} from '../../test/support/load/machines/model.mjs';
import { StandIn } from '../../test/support/load/stand-in.mjs';
import { put, writeTokens } from '../agent/consul/access-control.mjs';
import { writeOperations } from '../agent/speed/data.mjs';
import { ConnectionPool } from '../fleet/load/connection-pool.mjs';
import { MachineStandIn } from './machine-stand-in.mjs';
import { ratesAt } from './mix.mjs';
import { anyOf, random } from './random.mjs';
import * as requests from './requests.mjs';

export const SERVER_COUNT = 5;
/** The writes a second of one machine whose instances change every five minutes. */
const WRITE_RATES = {
  // A replacement takes two writes.
  catalog: 1000 / CHANGE_MS.health + (2 * 1000) / CHANGE_MS.replacement,
  key: 1000 / CHANGE_MS.key,
};
export const WRITE_RATE = WRITE_RATES.catalog + WRITE_RATES.key;
/** The stand-ins watch the services and folders of this many machines. */
const WATCHED_MACHINE_COUNT = 200;
/** Steps that spread the stand-ins' upstreams evenly over the services. */
const UPSTREAM_STEPS = { machine: 7, upstream: 23 };
/** The answers are read in rounds, so that a tracker without room refuses some of each stand-in. */
const READ_ROUND_COUNT = 5;
const WRITE_BATCH_COUNT = 200;

/** Stand-ins at one follower. The rest of the fleet sends only its writes and renewals. */
export class FleetShare {
  /** The calls of the stand-ins, and their lost subscriptions, by kind. */
  counts = new Map();
  failures = [];
  #cluster;
  #roles;
  #mix;
  #tls;
  #size;
  #instances = instancesOf(WATCHED_MACHINE_COUNT);
  #services = [...new Set(this.#instances.map(({ service }) => service))];
  #unwatched = this.#instances.map((instance) => ({
    ...instance,
    id: `other-${instance.id}`,
    service: `other-${instance.service}`,
  }));
  #sessions = [];
  #standIns = [];
  #restOfFleet;
  #leaderApi;

  /** @param options - `roles` has the numbers of the `leader` and the `follower` in `cluster`. */
  constructor({ cluster, roles, certificate, mix, standInCount }) {
    this.#cluster = cluster;
    this.#roles = roles;
    this.#mix = mix;
    this.#size = standInCount;
    this.#tls = createTlsCredentials(certificate);
    this.#restOfFleet = this.#dial(roles.leader, addressOf('127.4', 0));
    this.#leaderApi = new ConnectionPool(cluster.http(roles.leader));
  }

  /** The number of all stand-ins' answers that the follower tracks, and that it has refused. */
  get answerCounts() {
    const answers = this.#standIns.flatMap((standIn) => standIn.answers);
    const untracked = answers.filter(({ isRefused }) => isRefused).length;
    return { tracked: answers.filter(({ isCurrent }) => isCurrent).length, untracked };
  }

  async writeData() {
    const leader = this.#cluster.http(this.#roles.leader);
    for (const policy of POLICIES) await put(leader, '/v1/acl/policy', policy);
    await writeTokens(leader, [DNS_TOKEN, ...this.#instances.map(tokenOf)]);
    const Value = Buffer.alloc(VALUE_BYTES, 'x').toString('base64');
    const keysOf = (service) => range(KEYS_PER_FOLDER).map((key) => `${folderOf(service)}k${key}`);
    const set = (Key) => ({ KV: { Verb: 'set', Key, Value } });
    await writeOperations(leader, this.#services.flatMap(keysOf).map(set));
    const all = [...this.#instances, ...this.#unwatched];
    await inBatches(all, (instance) => this.#sendToLeader(requests.registration(instance)));
    const session = JSON.stringify({ Node: nodeOf({ machine: 0 }), NodeChecks: [], TTL: '1h' });
    await inBatches(range(this.#size * SERVER_COUNT), async () => {
      this.#sessions.push(JSON.parse(await this.#putAtLeader('session/create', session)).ID);
    });
  }

  /** Connects the stand-ins, reads their answers, and starts their watches. */
  async connect() {
    this.#standIns = range(this.#size).map((number) => this.#createStandIn(number));
    this.#requireHeldAnswers(this.#standIns[0]);
    for (const round of range(READ_ROUND_COUNT)) {
      await forEach(this.#size, (number) => {
        const standIn = this.#standIns[number];
        const due = standIn.answers.filter((_, at) => (at + number) % READ_ROUND_COUNT === round);
        return Promise.all(due.map((answer) => standIn.read(answer)));
      });
    }
    for (const standIn of this.#standIns) standIn.startWatches();
  }

  /** The events of the whole fleet, for `runArrivals`. See `ratesAt` for `churn`. */
  sourcesAt(churn) {
    const { moves, calls } = ratesAt(this.#mix, churn);
    const ofStandIns = (rate = 0, start) => ({
      rate: rate * this.#size,
      start: () => start(anyOf(this.#standIns)),
    });
    const counted = (kind, requestOf) =>
      ofStandIns(calls[kind], (standIn) => standIn.call(kind, requestOf()));
    const renewal = () => requests.renewal(anyOf(this.#instances), anyOf(this.#sessions));
    return [
      ofStandIns((INSTANCES_PER_MACHINE * 1000) / LOOKUP_MS, (standIn) => standIn.lookUp()),
      ofStandIns(calls['confirmation'], (standIn) => standIn.poll({ isJoint: false })),
      ofStandIns(calls['joint confirmation'], (standIn) => standIn.poll({ isJoint: true })),
      ofStandIns(calls['stale confirmation'], (standIn) => standIn.confirmStale()),
      ofStandIns(moves, (standIn) => standIn.move()),
      counted('ping', () => requests.ping),
      counted('Session.Renew', renewal),
      counted('ACL.TokenRights', () => requests.tokenRights(anyOf(this.#instances))),
      counted('Status.FarServers', () => requests.farServers),
      {
        rate: (calls['Session.Renew'] ?? 0) * this.#size * (SERVER_COUNT - 1),
        start: () => this.#sendToLeader(renewal()),
      },
      ...this.#writesAt(churn),
    ];
  }

  async close() {
    this.#leaderApi.close();
    await Promise.all([this.#restOfFleet, ...this.#standIns].map((one) => one.close()));
  }

  /** The stand-ins send their own catalog writes. All other writes go straight to the leader. */
  #writesAt(churn) {
    const fleetSize = this.#size * SERVER_COUNT;
    const watchedShare = Math.min(1, WATCHED_MACHINE_COUNT / fleetSize);
    const flip = () => {
      const instance = anyOf(random() < watchedShare ? this.#instances : this.#unwatched);
      instance.status = instance.status === 'passing' ? 'critical' : 'passing';
      return requests.registration(instance);
    };
    const changeKey = async () => {
      const service = anyOf(this.#services);
      const folder = folderOf(random() < watchedShare ? service : `other-${service}`);
      await this.#putAtLeader(`kv/${folder}k1`, String(random()).padEnd(VALUE_BYTES)).catch(
        (error) => this.failures.push(error.message),
      );
    };
    const catalogRate = churn * WRITE_RATES.catalog * this.#size;
    return [
      { rate: catalogRate, start: () => anyOf(this.#standIns).call('Catalog.Register', flip()) },
      { rate: catalogRate * (SERVER_COUNT - 1), start: () => this.#sendToLeader(flip()) },
      { rate: churn * WRITE_RATES.key * fleetSize, start: changeKey },
    ];
  }

  #createStandIn(number) {
    const first = (number % WATCHED_MACHINE_COUNT) * INSTANCES_PER_MACHINE;
    const upstreamOf = (turn) =>
      (number * UPSTREAM_STEPS.machine + turn * UPSTREAM_STEPS.upstream) % this.#services.length;
    const machine = {
      instances: this.#instances.slice(first, first + INSTANCES_PER_MACHINE),
      // An agent holds one resolver for each service that its applications look up.
      upstreams: range(this.#mix.heldAnswers['stale ConfigEntry.Get']).map(
        (turn) => this.#services[upstreamOf(turn)],
      ),
    };
    const dial = () => this.#dial(this.#roles.follower, addressOf('127.3', number));
    return new MachineStandIn(machine, dial, {
      count: (kind) => this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1),
      fail: (message) => this.failures.push(message),
    });
  }

  #requireHeldAnswers({ answers }) {
    const own = answers.map(({ mode, request }) => `${mode} ${request.endpoint}`);
    for (const [kind, count] of Object.entries(this.#mix.heldAnswers)) {
      const ownCount = own.filter((one) => one === kind).length;
      if (ownCount === count) continue;
      throw new Error(`a stand-in holds ${ownCount} answers of ${kind}, and a real agent ${count}`);
    }
  }

  #dial(server, host) {
    return new StandIn({ host, token: '', server: this.#cluster.server(server), tls: this.#tls });
  }

  async #putAtLeader(path, body) {
    const answer = await this.#leaderApi.request('PUT', `/v1/${path}`, Buffer.from(body));
    if (answer.status !== 200) throw new Error(`PUT ${path}: ${answer.status} ${answer.body}`);
    return String(contentOf(answer));
  }

  async #sendToLeader({ endpoint, fields }) {
    await this.#restOfFleet
      .call(endpoint, fields)
      .catch((error) => this.failures.push(`${endpoint}: ${error}`));
  }
}

/** Raft commits many writes at once much faster than one after the other. */
async function inBatches(items, write) {
  for (let at = 0; at < items.length; at += WRITE_BATCH_COUNT) {
    await Promise.all(items.slice(at, at + WRITE_BATCH_COUNT).map(write));
  }
}
