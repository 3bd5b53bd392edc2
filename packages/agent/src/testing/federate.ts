import { AgentError } from '../errors.js';
import { type FederationPlan, serverAddresses } from './federation-options.js';
import type { ApiAnswer } from './http-caller.js';
import type { SimulatedAgent } from './simulated-agent.js';

/** The agents of a federation that is starting. */
export interface StartingFederation {
  readonly plan: FederationPlan;
  readonly agents: readonly SimulatedAgent[];
  readonly sleep: (durationMs: number) => Promise<void>;
}

interface Step {
  readonly method?: string;
  readonly path: string;
  readonly body?: unknown;
  readonly isDone?: (answer: ApiAnswer) => boolean;
}

const FEDERATION = '/v1/operator/federation';
const POLL_MS = 200;
const STEP_ATTEMPT_COUNT_MAX = 600;

/**
 * Links the datacenters as an operator would, over HTTP. Resolves when each has all its voters and
 * nodes, holds the global data, and reaches all others.
 *
 * @throws AgentError `START_FAILED` with the request that kept failing, or the agent that ended.
 */
export async function federate(federation: StartingFederation): Promise<void> {
  const { plan, agents } = federation;
  const operated = agents.filter(
    (agent) => agents.find(({ datacenter }) => datacenter === agent.datacenter) === agent,
  );
  const atAll = (chosen: readonly SimulatedAgent[], stepsOf: (datacenter: string) => Step[]) =>
    Promise.all(
      chosen.map(async (agent) => {
        for (const step of stepsOf(agent.datacenter)) await repeat(federation, agent, step);
      }),
    );
  await atAll(operated, (datacenter) => [
    votersStep(plan),
    ...areaSteps(plan, datacenter),
    joinStep(plan, datacenter),
  ]);
  // A comparison makes each secondary learn at once of the members that joined after it.
  await atAll(operated.slice(1), () => [{ method: 'PUT', path: `${FEDERATION}/compare` }]);
  await atAll(agents, () => readySteps(plan));
}

function votersStep({ serverCount }: FederationPlan): Step {
  return {
    path: '/v1/status/peers',
    isDone: (answer) => answer.json<unknown[]>().length === serverCount,
  };
}

/** `primary_datacenter` has the same effect, but waits some seconds first. */
function joinStep({ datacenters: [primary] }: FederationPlan, datacenter: string): Step {
  const action = datacenter === primary ? 'found' : `join?name=${primary}`;
  return { method: 'PUT', path: `${FEDERATION}/${action}` };
}

function areaSteps(plan: FederationPlan, datacenter: string): Step[] {
  const { topology, datacenters } = plan;
  if (topology === 'wan') return [];
  const isHub = topology === 'hub' && datacenter === datacenters[0];
  const peers = topology === 'hub' && !isHub ? datacenters.slice(0, 1) : datacenters;
  return peers
    .filter((peer) => peer !== datacenter)
    .map((peer) => ({
      method: 'POST',
      path: '/v1/operator/area',
      body: {
        PeerDatacenter: peer,
        RetryJoin: serverAddresses(plan, [peer]),
        ...(isHub ? { RelayTo: ['*'] } : {}),
      },
    }));
}

function readySteps({ datacenters, serverCount, clientCount }: FederationPlan): Step[] {
  return [
    {
      path: FEDERATION,
      isDone(answer) {
        const { Role, State, Members } = answer.json<Record<string, string>>();
        return Members?.length === datacenters.length && (Role === 'primary' || State === 'level');
      },
    },
    ...datacenters.map((datacenter) => ({
      path: `/v1/catalog/nodes?dc=${datacenter}`,
      isDone: (answer: ApiAnswer) => answer.json<unknown[]>().length === serverCount + clientCount,
    })),
  ];
}

async function repeat(
  { agents, sleep }: StartingFederation,
  agent: SimulatedAgent,
  { method = 'GET', path, body, isDone = () => true }: Step,
): Promise<void> {
  let outcome = '';
  for (let attempt = 0; attempt < STEP_ATTEMPT_COUNT_MAX; attempt += 1) {
    for (const { name, exits } of agents) {
      if (exits[0] !== undefined) throw startFailed(`${name} has ended: ${exits[0].reason}`);
    }
    const answer = await agent.request(method, path, { body }).catch((error: Error) => error);
    if (!(answer instanceof Error) && answer.status === 200 && isDone(answer)) return;
    if (!(answer instanceof Error) && answer.headers['x-konsul-error'] === 'AWAITING_IMPORT')
      return;
    outcome = answer instanceof Error ? answer.message : `${answer.status} ${answer.text}`;
    await sleep(POLL_MS);
  }
  throw startFailed(`${method} ${path} at ${agent.name} keeps answering: ${outcome}`);
}

function startFailed(reason: string): AgentError {
  return new AgentError('START_FAILED', `the simulated federation does not start: ${reason}`);
}
