import type { ApiAnswer, SimulatedAgent, SimulatedFederation } from '../../src/testing/index.js';

/** The servers of dc1, by their roles at one moment. */
export interface Roles {
  readonly leader: SimulatedAgent;
  readonly followers: readonly [SimulatedAgent, ...SimulatedAgent[]];
}

/** Asks the first server, again and again until it knows a leader. */
export async function rolesIn(federation: SimulatedFederation): Promise<Roles> {
  const servers = federation.agents.filter((one) => one.isServer && one.datacenter === 'dc1');
  for (;;) {
    const { text } = await federation.agent('dc1-server1').request('GET', '/v1/status/leader');
    const leader = servers.find(({ address }) => text.includes(`"${address}:`));
    const [first, ...others] = servers.filter((one) => one !== leader);
    if (leader !== undefined && first !== undefined)
      return { leader, followers: [first, ...others] };
    await federation.sleep(100);
  }
}

/** The value of a counter of an agent, by its name for Prometheus without the prefix. */
export async function counterAt(agent: SimulatedAgent, name: string): Promise<number> {
  const { text } = await agent.request('GET', '/v1/agent/metrics/prometheus');
  return Number(new RegExp(`^konsul_${name}_total\\S* (\\d+)`, 'm').exec(text)?.[1] ?? 0);
}

/** Creates a token that may read all keys. */
export async function createReader(
  agent: SimulatedAgent,
): Promise<{ readonly AccessorID: string; readonly SecretID: string }> {
  const body = { Policies: [{ Name: 'builtin/global-read-only' }], Local: true };
  return requireOk(await agent.request('PUT', '/v1/acl/token', { body })).json();
}

export function requireOk(answer: ApiAnswer): ApiAnswer {
  if (answer.status !== 200) throw new Error(`${answer.status}: ${answer.text}`);
  return answer;
}
