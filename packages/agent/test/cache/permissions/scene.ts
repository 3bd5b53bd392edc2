import { vi } from 'vitest';
import { ConsulAgent } from '../../../src/features/operations/consul-links/server/consul-agent.js';
import type { ApiAnswer, SimulatedFederation } from '../../../src/testing/index.js';
import { DatacenterCalls, type Scenario, startScenario } from '../../federation/simulated-calls.js';

/** The name of a node, and of its service, whose permissions the reader loses. */
export const SECRET = 'secret';
/** The reader's token. */
export const TOKEN = 'f3a1c2d4-5b6e-4f70-8a91-0b1c2d3e4f50';
export const SERVER = 'dc1-server1';
export const CLIENT = 'dc1-client1';

const ALLOWED = 'node_prefix "" { policy = "read" }\nservice_prefix "" { policy = "write" }';
const DENIED = `node "${SECRET}" { policy = "deny" }\nservice "${SECRET}" { policy = "deny" }`;
const CONSUL_LINK = 'consul_link { datacenter = "old"  addresses = ["consul.invalid"] }';
/** With their metadata, these nodes make a list of several parts. */
const NODE_COUNT = 60;

export interface SceneOptions {
  /** The datacenter that has the data. The reader is in dc1. `old` is reached by a link to Consul. */
  readonly source?: 'dc1' | 'dc2' | 'old';
  readonly hasLongList?: boolean;
  /** Rules that the reader has all the time. */
  readonly rules?: string;
  /** Whether the client agent runs an instance of the secret service, too. */
  readonly hasLocalService?: boolean;
  /** Settings of all agents. */
  readonly config?: string;
}

/** A server and a client agent in each datacenter, and a reader whose permissions a test changes. */
export class Scene {
  readonly federation: SimulatedFederation;
  /** Whether the reader may see the secret. */
  isAllowed = true;
  readonly #scenario: Scenario;
  readonly #options: SceneOptions;
  /** Writes avoid the client agent, whose own writes end its leases. */
  readonly #primary: DatacenterCalls;
  readonly #source: DatacenterCalls;
  #policyId = '';
  #accessorId = '';
  #changeCount = 0;

  constructor(scenario: Scenario, options: SceneOptions) {
    const { federation } = scenario;
    this.federation = federation;
    this.#scenario = scenario;
    this.#options = options;
    this.#primary = new DatacenterCalls(federation, SERVER);
    this.#source =
      options.source === 'dc2' ? new DatacenterCalls(federation, 'dc2-server1') : this.#primary;
  }

  async populate(): Promise<void> {
    const primary = this.#primary;
    const policy = await primary.ok<{ ID: string }>('PUT acl/policy', this.#policy());
    const body = { SecretID: TOKEN, Policies: [{ ID: policy.ID }] };
    const token = await primary.ok<{ AccessorID: string }>('PUT acl/token', body);
    this.#policyId = policy.ID;
    this.#accessorId = token.AccessorID;
    await this.#scenario.dc1.ok('PUT agent/token/dns', { Token: TOKEN });
    if (this.#options.hasLocalService === true)
      await this.#scenario.dc1.ok('PUT agent/service/register', { Name: SECRET });
    await primary.ok('POST query', { Name: SECRET, Service: { Service: SECRET } });
    await this.changeSecret();
    const NodeMeta = Object.fromEntries([...'abcd'].map((key) => [key, key.repeat(500)]));
    for (let at = 0; this.#options.hasLongList === true && at < NODE_COUNT; at += 1) {
      const node = { Node: `node${at}`, Address: `10.9.1.${at}`, NodeMeta };
      await this.#source.ok('PUT catalog/register', node);
    }
    await this.federation.sleep(5000);
  }

  async setAllowed(isAllowed: boolean): Promise<void> {
    this.isAllowed = isAllowed;
    await this.#primary.ok(`PUT acl/policy/${this.#policyId}`, this.#policy());
  }

  async deleteToken(): Promise<void> {
    this.isAllowed = false;
    await this.#primary.ok(`DELETE acl/token/${this.#accessorId}`);
  }

  /** Changes the secret's node and instance, which wakes the blocking queries that show either. */
  changeSecret(): Promise<void> {
    return this.changeNode(SECRET, { Service: { Service: SECRET, Port: 80 } });
  }

  async changeNode(Node: string, more: object = {}): Promise<void> {
    this.#changeCount += 1;
    const NodeMeta = { version: String(this.#changeCount) };
    await this.#source.ok('PUT catalog/register', { Node, Address: '10.9.0.1', NodeMeta, ...more });
  }

  get(agent: string, path: string, token: string = TOKEN): Promise<ApiAnswer> {
    return this.federation.agent(agent).request('GET', `/v1/${path}`, { token });
  }

  #policy(): object {
    const rules = [ALLOWED, this.#options.rules ?? '', this.isAllowed ? '' : DENIED];
    return { Name: 'reader', Rules: rules.join('\n') };
  }
}

export async function inScene(
  options: SceneOptions,
  play: (scene: Scene) => Promise<void>,
): Promise<void> {
  const { source, config = '' } = options;
  const consul = vi.spyOn(ConsulAgent.prototype, 'send').mockRejectedValue(new Error('not up'));
  try {
    const scenario = await startScenario({
      datacenters: source === 'dc2' ? ['dc1', 'dc2'] : ['dc1'],
      clientCount: 1,
      config: ({ isServer }) => `${config}\n${source === 'old' && isServer ? CONSUL_LINK : ''}`,
    });
    const { federation } = scenario;
    // A link dials real sockets, so dc1's own API stands in for that of Consul.
    consul.mockImplementation(async ({ method, target, token = '' }) => {
      const path = target.replace('dc=old', 'dc=dc1');
      const answer = await federation.agent(SERVER).request(method, path, { token });
      return { status: answer.status, headers: answer.headers, body: answer.bytes };
    });
    await federation.run(async () => {
      const scene = new Scene(scenario, options);
      await scene.populate();
      await play(scene);
    });
  } finally {
    consul.mockRestore();
  }
}
