import { Buffer } from 'node:buffer';
import type * as api from '@konsul/client/api';
import { AgentError } from '../../../errors.js';
import { SERF_CHECK_ID } from '../../../features/data/catalog/reserved-names.js';
import { apiErrorOf } from '../../attempt.js';
import type { CommandClient } from '../../http-client.js';
import { type Instance, ownerOf, type Registration, SOURCE_META } from './instances.js';
import { type Kept, keptIn } from './kept.js';

/** A transaction has at most 128 operations: one for the node, and two for each instance. */
const BATCH_COUNT_MAX = 63;
const BATCH_BYTES_MAX = 128 * 1024;
const TIMEOUT_MS = 30_000;

/** The wanted state of one instance. Without `instance`, it is removed. */
export interface Change {
  readonly owner: string;
  readonly id: string;
  readonly instance?: Instance;
}

/** For each Service, the fingerprints of its registered instances by id. */
export type Registered = Map<string, Map<string, string>>;

/** The content of the sync's node. */
export interface NodeContent {
  readonly registered: Registered;
  /** The Services that were taken over from Consul's sync. */
  readonly kept: ReadonlyMap<string, Kept>;
  /** The instances that this sync has not written. */
  readonly foreign: readonly Registration[];
}

/** A text that is equal for two instances if the catalogue would show them alike. */
export function fingerprintOf(service: Registration, status: string | undefined): string {
  const { Service, Tags, Address, Port, Ports = [], Meta, Weights } = service;
  const ports = Ports.map((one) => [one.Name, one.Port, one.Default]);
  const meta = Object.entries(Meta ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));
  return JSON.stringify([Service, Tags, Address, Port ?? 0, ports, meta, Weights?.Passing, status]);
}

export function statusOf({ isReady }: Instance): 'passing' | 'critical' {
  return isReady ? 'passing' : 'critical';
}

/** Divides changes into groups that each fit into one transaction. */
export function* batchesOf(changes: readonly Change[]): Generator<readonly Change[]> {
  let batch: Change[] = [];
  let byteCount = 0;
  for (const change of changes) {
    const bytes = Buffer.byteLength(JSON.stringify(change));
    if (
      batch.length === BATCH_COUNT_MAX ||
      (byteCount > 0 && byteCount + bytes > BATCH_BYTES_MAX)
    ) {
      yield batch;
      [batch, byteCount] = [[], 0];
    }
    batch.push(change);
    byteCount += bytes;
  }
  if (batch.length > 0) yield batch;
}

/** The node of the catalogue that holds the instances of one Kubernetes cluster. It has no agent. */
export class CatalogNode {
  /** Whether access control may have removed instances from the last read. */
  isPartlyHidden = false;
  readonly #client: CommandClient;
  readonly #name: string;
  readonly #limits: { readonly signal: AbortSignal; readonly timeoutMs: number };

  constructor(client: CommandClient, name: string, signal: AbortSignal) {
    this.#client = client;
    this.#name = name;
    this.#limits = { signal, timeoutMs: TIMEOUT_MS };
  }

  /** Reads all instances. Rejects if the node belongs to an agent. */
  async read(): Promise<NodeContent> {
    const options = { params: { name: this.#name }, ...this.#limits };
    const checks = await this.#client.call('GET /v1/health/node/*name', options);
    const statuses = new Map(checks.map(({ CheckID, Status }) => [CheckID, Status]));
    if (statuses.has(SERF_CHECK_ID)) {
      const reason = 'belongs to an agent, which would remove the instances; choose another -node';
      throw new AgentError('INVALID_USAGE', `The node ${this.#name} ${reason}`);
    }
    const answer = await this.#client.request('GET /v1/catalog/node/*name', options);
    this.isPartlyHidden = this.#client.hiddenPartsOf(answer) !== 'none';
    const registered: Registered = new Map();
    const kept = new Map<string, Kept>();
    const foreign: Registration[] = [];
    for (const service of Object.values(answer.json()?.Services ?? {})) {
      const owner = ownerOf(service);
      if (owner === undefined) {
        foreign.push(service);
        continue;
      }
      const choices = keptIn(service.Meta);
      if (choices !== undefined) kept.set(owner, choices);
      const fingerprint = fingerprintOf(service, statuses.get(checkIdOf(service.ID)));
      registered.set(owner, (registered.get(owner) ?? new Map()).set(service.ID, fingerprint));
    }
    return { registered, kept, foreign };
  }

  /**
   * Writes a batch. An instance and its check are written together, and a refused instance does not
   * hold up the others.
   *
   * @returns the reason for each change that the servers refused.
   */
  async write(batch: readonly Change[]): Promise<ReadonlyMap<Change, string>> {
    if (batch.length === 0) return new Map();
    const steps = batch.flatMap((change) =>
      this.#operationsOf(change).map((op) => ({ change, op })),
    );
    const Node = { Node: this.#name, Address: '127.0.0.1', Meta: SOURCE_META };
    const body = [{ Node: { Verb: 'set', Node } } as const, ...steps.map(({ op }) => op)];
    const refused = new Map<Change, string>();
    try {
      const options = { body, accepts: [409], ...this.#limits };
      const answer = await this.#client.request('PUT /v1/txn', options);
      if (answer.status === 200) return refused;
      for (const { OpIndex, What } of answer.json().Errors ?? []) {
        const change = steps[OpIndex - 1]?.change;
        if (change === undefined) throw new AgentError('UNEXPECTED_RESPONSE', What);
        if (!refused.has(change)) refused.set(change, What);
      }
      if (refused.size === 0) throw new AgentError('UNEXPECTED_RESPONSE', answer.text());
    } catch (error) {
      const { status = 0, detail = '' } = apiErrorOf(error) ?? {};
      if (status !== 400 && status !== 413) throw error;
      if (batch.length === 1) return new Map(batch.map((change) => [change, detail]));
      // These answers name no operation, so find it by halving the batch.
      const half = Math.ceil(batch.length / 2);
      const first = await this.write(batch.slice(0, half));
      return new Map([...first, ...(await this.write(batch.slice(half)))]);
    }
    return new Map([...refused, ...(await this.write(batch.filter((one) => !refused.has(one))))]);
  }

  #operationsOf({ id, instance }: Change): readonly api.TxnOp[] {
    const Node = this.#name;
    if (instance === undefined) return [{ Service: { Verb: 'delete', Node, Service: { ID: id } } }];
    const Check = {
      Node,
      CheckID: checkIdOf(id),
      ServiceID: id,
      Name: 'Kubernetes readiness',
      Status: statusOf(instance),
      Output: `Kubernetes reports this endpoint as ${instance.isReady ? 'ready' : 'not ready'}`,
    };
    return [
      { Service: { Verb: 'set', Node, Service: instance.service } },
      { Check: { Verb: 'set', Check } },
    ];
  }
}

function checkIdOf(id: string): string {
  return `kubernetes:${id}`;
}
