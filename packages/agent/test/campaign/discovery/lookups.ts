import { type Call, indexOf, jsonOf } from '../call.js';
import type { Client } from '../client.js';
import type { WorkloadContext } from '../workload.js';
import { type Fleet, serverOf } from './fleet.js';
import { INSTANCES, type Instance, instancesAt, SERVICE } from './layout.js';
import type { Lookup } from './truth.js';

/** A way to find the service. */
export interface Path {
  readonly name: string;
  /** A path of the HTTP API, or a name in DNS. `OTHER` stands for the other datacenter. */
  readonly question: string;
  readonly finds: 'own' | 'other' | 'all';
  readonly source?: Lookup['source'];
  /** Whether an empty answer may also mean that the other datacenter was not reached. */
  readonly failsOver?: boolean;
}

export interface Answer extends Lookup {
  readonly path: Path;
  readonly call: Call;
  /** The instances that the lookup asked for. */
  readonly instances: readonly Instance[];
  /** Undefined if the lookup failed. */
  readonly addresses: readonly string[] | undefined;
}

const HEALTH = `/v1/health/service/${SERVICE}?passing`;

export const PATHS: readonly Path[] = [
  { name: 'health', question: HEALTH, finds: 'own' },
  { name: 'health', question: `${HEALTH}&stale`, finds: 'own' },
  { name: 'health', question: `${HEALTH}&consistent`, finds: 'own' },
  { name: 'health, cached', question: `${HEALTH}&cached`, finds: 'own', source: 'cache' },
  { name: 'health, remote', question: `${HEALTH}&dc=OTHER`, finds: 'other' },
  { name: 'DNS', question: `${SERVICE}.service.consul`, finds: 'own' },
  { name: 'DNS, remote', question: `${SERVICE}.service.OTHER.consul`, finds: 'other' },
  { name: 'prepared query', question: '/v1/query/nearby/execute', finds: 'own' },
  { name: 'prepared query', question: 'nearby.query.consul', finds: 'own' },
  { name: 'prepared query, remote', question: '/v1/query/nearby/execute?dc=OTHER', finds: 'other' },
  {
    name: 'prepared query, failover',
    question: 'in-OTHER.query.consul',
    finds: 'other',
    failsOver: true,
  },
  {
    name: 'global name',
    question: `${SERVICE}.service.global.consul`,
    finds: 'all',
    source: 'summary',
  },
  { name: 'global name', question: `${HEALTH}&dc=*`, finds: 'all', source: 'summary' },
];

function otherThan(datacenter: string): string {
  return datacenter === 'dc1' ? 'dc2' : 'dc1';
}

export async function prepareQueries(fleet: Fleet, datacenter: string): Promise<void> {
  const other = otherThan(datacenter);
  // No local instance has the tag of the other datacenter, so this query always fails over.
  const remote = { Service: SERVICE, Tags: [other], Failover: { Datacenters: [other] } };
  for (const body of [
    { Name: 'nearby', Service: { Service: SERVICE } },
    { Name: `in-${other}`, Service: remote },
  ])
    await fleet.insist(serverOf(datacenter), 'POST /v1/query', { body });
}

export async function lookUp(
  context: WorkloadContext,
  client: Client,
  path: Path,
): Promise<Answer> {
  const { name: agent, datacenter } = client.agent;
  const other = otherThan(datacenter);
  const question = path.question.replace('OTHER', other);
  const isHttp = question.startsWith('/');
  const call = await (isHttp ? client.get(question) : resolve(context, client, question));
  return {
    ...{ path, call, agent, datacenter, source: path.source ?? 'catalogue' },
    ...{ fromMs: call.calledAtMs, untilMs: call.returnedAtMs },
    instances: { own: instancesAt(datacenter), other: instancesAt(other), all: INSTANCES }[
      path.finds
    ],
    addresses: isHttp ? addressesInJson(call) : addressesInDns(call),
  };
}

/**
 * Follows the service with blocking queries, as a load balancer does. Each answer is judged when it
 * comes, and again when the next one replaces it, which shows a change that woke nobody.
 */
export async function watch(fleet: Fleet, client: Client, answers: Answer[]): Promise<void> {
  let last: Answer | undefined;
  while (!fleet.isOver) {
    const question = `${HEALTH}&wait=8s&index=${last ? indexOf(last.call) : 0}`;
    const path: Path = { name: 'health, blocking', question, finds: 'own', source: 'cache' };
    const next = await lookUp(fleet.context, client, path);
    const moment = { fromMs: next.untilMs, untilMs: next.untilMs };
    if (next.addresses === undefined) {
      answers.push(next);
      await fleet.context.sleep(1000);
    } else
      answers.push({ ...next, ...moment }, ...(last?.addresses ? [{ ...last, ...moment }] : []));
    last = next;
  }
}

function addressesInJson(call: Call): readonly string[] | undefined {
  type Entries = { Service: { Address: string } }[];
  const body = jsonOf<Entries | { Nodes: Entries }>(call);
  return (Array.isArray(body) ? body : body?.Nodes)?.map(({ Service }) => Service.Address);
}

function addressesInDns({ status, text }: Call): readonly string[] | undefined {
  return status === 'NOERROR' || status === 'NXDOMAIN' ? (text.match(/\S+/g) ?? []) : undefined;
}

async function resolve(
  { nowMs }: WorkloadContext,
  { name, agent }: Client,
  path: string,
): Promise<Call> {
  const calledAtMs = nowMs();
  const { code, answers } = await agent.resolve(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === undefined) throw error;
    return { code: error.code, answers: [] };
  });
  return {
    ...{ client: name, agent: agent.name, datacenter: agent.datacenter },
    ...{ method: 'DNS', path, body: '', headers: {}, calledAtMs, returnedAtMs: nowMs() },
    status: code,
    text: answers.map(({ data }) => data).join(' '),
  };
}
