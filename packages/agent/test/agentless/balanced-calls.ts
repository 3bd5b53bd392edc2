import { expect } from 'vitest';
import { problemOfAnswer } from '../../../../test/support/openapi-check.mjs';
import type { AgentPlace, ApiAnswer, SimulatedFederation } from '../../src/testing/index.js';

/** The simulation's requests come from 10.0.0.1, which stands for a load balancer here. */
export function behindBalancer({ isServer }: AgentPlace): string {
  return isServer ? 'agentless { callers = ["10.0.0.0/24"] check_targets = ["10.7.0.0/16"] }' : '';
}

/** Sends a request such as `PUT service/register` to a route below `/v1/agent/`. */
export type AgentCall = (line: string, body?: unknown) => Promise<ApiAnswer>;

/** The calls of one application. They go to the servers of dc1 in turn. */
export function callsOf(
  federation: SimulatedFederation,
  { forwardedFor, token }: { readonly forwardedFor?: string; readonly token?: string } = {},
): AgentCall {
  const servers = federation.agents.filter((one) => one.isServer && one.datacenter === 'dc1');
  const headers = forwardedFor === undefined ? {} : { 'x-forwarded-for': forwardedFor };
  let count = 0;
  return async (line, body) => {
    const [method = '', tail = ''] = line.split(' ');
    const path = `/v1/agent/${tail}`;
    count += 1;
    const server = servers[count % servers.length]!;
    const answer = await server.request(method, path, { body, token, headers });
    const contentType = answer.headers['content-type'];
    expect(problemOfAnswer(`${method} ${path}`, { ...answer, contentType })).toBeUndefined();
    return answer;
  };
}

/** Like an {@link AgentCall}, for a request that must succeed. */
export async function succeed(call: AgentCall, line: string, body?: unknown): Promise<void> {
  const { status, text } = await call(line, body);
  expect(status, `${line}: ${text}`).toBe(200);
}
