import type { Explanation, ServiceEntry } from '@konsul/client/api';
import type { SimulatedAgent, SimulatedFederation } from '../../src/testing/index.js';
import type { DatacenterCalls } from '../federation/simulated-calls.js';

const BEAT_MS = 20_000;

/** Instances of one service with a TTL of 30 s. Like Spring, each registers once, and beats every 20 s. */
export class HeartbeatFleet {
  /** While this is false, no heartbeat is sent. */
  isBeating = true;
  readonly addresses: readonly string[];
  readonly #federation: SimulatedFederation;
  readonly #server: SimulatedAgent;

  constructor(federation: SimulatedFederation, server: string, addresses: readonly string[]) {
    this.#federation = federation;
    this.#server = federation.agent(server);
    this.addresses = addresses;
  }

  /** Registers the instances, which all have the name of their service as their id. */
  async start(Name: string, more: object = {}, token?: string): Promise<void> {
    const body = { Name, Port: 80, Check: { TTL: '30s', Status: 'passing' }, ...more };
    for (const status of await this.#send('service/register', { body, token })) {
      if (status !== 200) throw new Error(`the registration of ${Name} got status ${status}`);
    }
    const { clock } = this.#federation.world;
    const beat = (): void => {
      clock.schedule(clock.nowMs() + BEAT_MS, beat);
      if (this.isBeating) void this.#send(`check/pass/service:${Name}`, { token });
    };
    clock.schedule(clock.nowMs() + BEAT_MS, beat);
  }

  #send(tail: string, options: { body?: object; token: string | undefined }): Promise<number[]> {
    const send = async (address: string): Promise<number> => {
      const headers = { 'x-forwarded-for': address };
      return (await this.#server.request('PUT', `/v1/agent/${tail}`, { headers, ...options }))
        .status;
    };
    return Promise.all(this.addresses.map(send));
  }
}

/** The addresses `PREFIX.1` to `PREFIX.COUNT`. */
export function addressesIn(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, at) => `${prefix}.${at + 1}`);
}

/** The ids of a service's passing instances, sorted. */
export async function servedIds(calls: DatacenterCalls, service: string): Promise<string[]> {
  const entries = await calls.ok<ServiceEntry[]>(`GET health/service/${service}?passing`);
  return entries.map(({ Service }) => Service.ID).sort();
}

/** The names of the causes that `explain` gives for a name. */
export async function causeNames(calls: DatacenterCalls, name: string): Promise<string[]> {
  const { Causes } = await calls.ok<Explanation>(`GET internal/explain/${name}`);
  return Causes.map(({ Cause }) => Cause);
}

/** The secret of a new token with these rules. */
export async function tokenWith(
  calls: DatacenterCalls,
  Name: string,
  Rules: string,
): Promise<string> {
  await calls.ok('PUT acl/policy', { Name, Rules });
  return (await calls.ok<{ SecretID: string }>('PUT acl/token', { Policies: [{ Name }] })).SecretID;
}
