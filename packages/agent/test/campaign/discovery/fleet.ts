import type { SetHeap } from '../../support/set-heap.js';
import { type Call, isHeld } from '../call.js';
import type { CallOptions } from '../client.js';
import type { Violation, WorkloadContext } from '../workload.js';
import {
  DETECTION_MS,
  INSTANCES,
  INTERVAL_MS,
  type Instance,
  NODES,
  PORT,
  SERVICE,
  TIMEOUT_MS,
  uuidOf,
} from './layout.js';
import { type Outage, Service } from './service.js';
import type { Fact, Span } from './truth.js';

const RETRY_MS = 1000;
const LOOK_MS = 100;

/** Ends facts, at once or after the time that the guide allows. */
export type End = (afterMs?: number) => void;

/** The services of a run with their tokens, and the record of all that happened to them. */
export class Fleet {
  readonly context: WorkloadContext;
  readonly heapOf: (server: string) => SetHeap;
  readonly facts: Fact[] = [];
  readonly violations: Violation[] = [];
  /** The servers that a fault has taken out of service, once for each such fault. */
  readonly lostServers: string[] = [];
  isOver = false;
  readonly #services: ReadonlyMap<string, Service>;
  /** The name of the present token of an instance or a node, once the first has been replaced. */
  readonly #tokens = new Map<string, string>();

  constructor(context: WorkloadContext, heapOf: Fleet['heapOf']) {
    this.heapOf = heapOf;
    this.context = context;
    const { world } = context.federation;
    this.#services = new Map(INSTANCES.map((one) => [one.id, new Service(world, one)]));
  }

  async start(): Promise<void> {
    const reason = 'not registered yet';
    const end = this.note(...NODES.map((place) => ({ kind: 'missing' as const, reason, place })));
    const owners = [...NODES, ...INSTANCES.map(({ id }) => id)];
    await Promise.all(owners.map((owner) => this.#createToken(owner, owner)));
    await Promise.all(NODES.map((node) => this.giveAgentToken(node)));
    await Promise.all(
      INSTANCES.filter(({ kind }) => kind !== 'tcp').map((one) => this.register(one)),
    );
    end();
    for (const instance of INSTANCES)
      if (instance.kind === 'ttl') void this.#sendHeartbeats(instance);
  }

  /** Records facts that begin at this moment. */
  note(...facts: readonly Omit<Fact, keyof Span>[]): End {
    const { nowMs } = this.context;
    const begun = facts.map((fact) => ({
      ...fact,
      fromMs: nowMs(),
      untilMs: Number.POSITIVE_INFINITY,
    }));
    this.facts.push(...begun);
    return (afterMs = 0) => {
      for (const fact of begun) fact.untilMs = nowMs() + afterMs;
    };
  }

  beginOutage({ id }: Instance, outage: Outage): () => void {
    const end = this.note({ kind: 'dead', reason: outage, place: id });
    const undo = this.#services.get(id)?.begin(outage);
    return () => {
      undo?.();
      end();
    };
  }

  /** Repeats a request until it has succeeded, or has one of the statuses in `accepts`. */
  async insist(
    place: string,
    request: string,
    { accepts = [], ...options }: CallOptions & { readonly accepts?: readonly number[] } = {},
  ): Promise<Call> {
    const [method = '', path = ''] = request.split(' ');
    for (; ; await this.context.sleep(RETRY_MS)) {
      const call = await this.context.client('operator', place).call(method, path, options);
      if (isHeld(call) || accepts.includes(Number(call.status))) return call;
    }
  }

  async awaitAgent(name: string): Promise<void> {
    const agent = this.context.federation.agent(name);
    while (agent.running === undefined) await this.context.sleep(LOOK_MS);
  }

  /** @param odd - fields of the check that the agent may refuse. */
  register(instance: Instance, odd?: object): Promise<Call> {
    return this.insist(instance.node, 'PUT /v1/agent/service/register', {
      body: { ...serviceOf(instance), Check: { ...checkOf(instance), ...odd } },
      token: this.secretOf(instance.id),
      accepts: odd ? [400] : [],
    });
  }

  /** The agent numbers the ids of several checks, so another count gives other ids. */
  replaceChecks(instance: Instance, length: number): Promise<Call> {
    return this.insist(instance.node, 'PUT /v1/agent/service/register?replace-existing-checks', {
      body: { ...serviceOf(instance), Checks: Array.from({ length }, () => checkOf(instance)) },
      token: this.secretOf(instance.id),
    });
  }

  secretOf(owner: string): string {
    return uuidOf(this.#tokens.get(owner) ?? owner);
  }

  async giveAgentToken(node: string): Promise<void> {
    await this.insist(node, 'PUT /v1/agent/token/agent', { body: { Token: this.secretOf(node) } });
  }

  /** Makes a new token for an instance or a node. Its agent does not know it yet. */
  async replaceToken(owner: string, fields: object = {}): Promise<void> {
    const name = `${owner} ${this.context.nowMs()}`;
    await this.#createToken(owner, name, fields);
    this.#tokens.set(owner, name);
  }

  async deleteToken(owner: string): Promise<void> {
    await this.insist(serverOf(owner), `DELETE ${this.#pathOf(owner)}`, { accepts: [403, 404] });
  }

  async setRights(owner: string, hasRights: boolean): Promise<void> {
    const body = hasRights ? rightsOf(owner) : {};
    await this.insist(serverOf(owner), `PUT ${this.#pathOf(owner)}`, { body });
  }

  #pathOf(owner: string): string {
    return `/v1/acl/token/${uuidOf(this.secretOf(owner))}`;
  }

  async #createToken(owner: string, name: string, fields: object = {}): Promise<void> {
    const secret = uuidOf(name);
    const body = { AccessorID: uuidOf(secret), SecretID: secret, ...rightsOf(owner), ...fields };
    const client = this.context.client('operator', serverOf(owner));
    // A request whose answer was lost may have made the token, and then its repetition is refused.
    while (
      !isHeld(await client.put('/v1/acl/token', body)) &&
      !isHeld(await client.get(`/v1/acl/token/${body.AccessorID}`))
    )
      await this.context.sleep(RETRY_MS);
  }

  async #sendHeartbeats({ id, node }: Instance): Promise<void> {
    const client = this.context.client(id, node);
    for (; !this.isOver; await this.context.sleep(INTERVAL_MS)) {
      const state = this.#services.get(id)?.state;
      if (state !== 'work' && state !== 'fail') continue;
      const path = `/v1/agent/check/${state === 'work' ? 'pass' : 'fail'}/service:${id}`;
      void client.put(path, '', { token: this.secretOf(id) });
    }
  }
}

/** The datacenter of an agent or an instance. */
export function datacenterOf(name: string): string {
  return name.replace(/-.*/, '');
}

export function serverOf(name: string): string {
  return `${datacenterOf(name)}-server1`;
}

function serviceOf({ id, address, datacenter }: Instance): object {
  return { ID: id, Name: SERVICE, Tags: [datacenter], Address: address, Port: PORT };
}

function checkOf({ kind, address }: Instance): object {
  if (kind === 'ttl') return { TTL: `${DETECTION_MS}ms` };
  const HTTP = `http://${address}:${PORT}/`;
  return { HTTP, Interval: `${INTERVAL_MS}ms`, Timeout: `${TIMEOUT_MS}ms` };
}

function rightsOf(owner: string): object {
  return INSTANCES.some(({ id }) => id === owner)
    ? { ServiceIdentities: [{ ServiceName: SERVICE }] }
    : { NodeIdentities: [{ NodeName: owner, Datacenter: datacenterOf(owner) }] };
}
