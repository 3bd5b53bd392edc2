import type { AgentAnswer } from '@konsul/discovery';
import { MeshError } from '../errors.js';
import type { MeshWorld } from './mesh-world.js';

/** A single request to the agent. */
interface Call {
  readonly method?: 'PUT' | 'POST';
  /** Path and query after `/v1/`. */
  readonly path: string;
  readonly body?: object;
  /** The statuses besides 200 that the caller handles itself. */
  readonly accepts?: readonly number[];
}

const CALL_MS_MAX = 10_000;

/** Sends one request to the agent. @throws MeshError NOT_READY if the agent gives no answer, or refuses. */
export async function callAgent({ api }: MeshWorld, call: Call): Promise<AgentAnswer> {
  const { method, path, body, accepts } = call;
  const sending = api.send({
    ...(method && { method }),
    path: `/v1/${path}`,
    ...(body && { body: JSON.stringify(body) }),
    signal: AbortSignal.timeout(CALL_MS_MAX),
  });
  const answer = await sending.catch((cause: Error) => {
    const text = `the agent at ${api.address} does not answer: ${cause.message}`;
    throw new MeshError('NOT_READY', text, { cause });
  });
  const { status, text } = answer;
  if (status === 200 || accepts?.includes(status)) return answer;
  throw new MeshError('NOT_READY', `the agent answers ${status}: ${text.trim().slice(0, 200)}`);
}

/** Reads the datacenter of the agent. The token needs no right for it. */
export async function ownDatacenterOf(world: MeshWorld): Promise<string> {
  const { status, text } = await callAgent(world, { path: 'agent/self', accepts: [403] });
  if (status === 200)
    return (JSON.parse(text) as { Config: { Datacenter: string } }).Config.Datacenter;
  // A service's token lacks `agent:read`, so fall back to the list of datacenters. That list needs
  // a reachable server but no rights, and it begins with the agent's own datacenter.
  const all = await callAgent(world, { path: 'catalog/datacenters' });
  return (JSON.parse(all.text) as readonly string[])[0] ?? '';
}
