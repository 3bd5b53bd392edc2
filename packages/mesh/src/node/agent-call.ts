import {
  Answer,
  buildRequest,
  type CallOptions,
  type ResponseOf,
  type RouteName,
} from '@konsul/client/internal';
import { type FollowedPath, FollowedValue, type FollowWorld } from '@konsul/discovery/internal';
import { MeshError } from '../errors.js';
import type { MeshWorld } from './mesh-world.js';

const CALL_MS_MAX = 10_000;

/**
 * Sends one request to the agent. `accepts` lists the statuses besides 200 that the caller handles.
 *
 * @throws MeshError NOT_READY if the agent gives no answer, or refuses.
 */
export async function callAgent<Name extends RouteName>(
  { api }: MeshWorld,
  name: Name,
  options: CallOptions<Name> & { readonly accepts?: readonly number[] },
): Promise<Answer<ResponseOf<Name>>> {
  const { method, target: path, body } = buildRequest(name, options);
  const sending = api.send({
    ...{ method: method as 'GET' | 'PUT' | 'POST', path },
    ...(typeof body === 'string' && { body }),
    isPatient: options.isBackground === true,
    signal: AbortSignal.timeout(options.timeoutMs ?? CALL_MS_MAX),
  });
  const { status, text, code } = await sending.catch((cause: Error) => {
    const text = `the agent at ${api.address} does not answer: ${cause.message}`;
    throw new MeshError('NOT_READY', text, { cause });
  });
  const answer = new Answer<ResponseOf<Name>>({
    status,
    headers: { 'x-konsul-error': code },
    body: Buffer.from(text),
  });
  if (status === 200 || options.accepts?.includes(status) === true) return answer;
  const words = `the agent answers ${status}: ${text.trim().slice(0, 200)}`;
  throw new MeshError('NOT_READY', words, { cause: answer.toError() });
}

/** Keeps the answer to a read current, once it is started. `onValue` gets undefined for a 404. */
export function followAgent<Name extends RouteName>(
  world: FollowWorld,
  name: Name,
  options: CallOptions<Name> &
    Pick<FollowedPath, 'onRefused' | 'retryMsMax' | 'intervalMs'> & {
      readonly onValue: (value: ResponseOf<Name> | undefined) => void;
    },
): FollowedValue {
  const [path = '', query] = buildRequest(name, options).target.slice('/v1/'.length).split('?');
  return new FollowedValue(world, {
    ...options,
    path,
    query: Object.fromEntries(new URLSearchParams(query)),
    onValue: (text) => options.onValue(text === undefined ? undefined : JSON.parse(text)),
  });
}

/** Reads the datacenter of the agent. The token needs no right for it. */
export async function ownDatacenterOf(world: MeshWorld): Promise<string> {
  const self = await callAgent(world, 'GET /v1/agent/self', { accepts: [403] });
  if (self.status === 200) return self.json().Config.Datacenter;
  // A service's token lacks `agent:read`, so fall back to the list of datacenters. That list needs
  // a reachable server but no rights, and it begins with the agent's own datacenter.
  return (await callAgent(world, 'GET /v1/catalog/datacenters', {})).json()[0] ?? '';
}
