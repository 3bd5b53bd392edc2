import { RequestError } from '../../../../request/request-error.js';
import { cureOf } from '../../../../telemetry/condition-cure.js';
import { conditionKindOf, conditionKinds } from '../../../../telemetry/condition-kinds.js';
import {
  type ConditionList,
  conditionsList,
  type NodeCondition,
} from '../../conditions/endpoints.js';
import { selectConditions } from '../../conditions/select-conditions.js';
import type { Evidence } from '../explanation.js';
import type { SentCause } from '../messages.js';
import { gather, type Inquiry } from './inquiry.js';

const NEWER_KIND = {
  text: 'reports a failure that only a newer release knows',
  cure: 'Run konsul explain on that machine.',
};
const ORDER: readonly string[] = Object.keys(conditionKinds);

/** The conditions that other agents have reported to their leader. */
export function reportedConditions(inquiry: Inquiry): Promise<Evidence> {
  const { context, name, datacenter } = inquiry;
  const { requester, config } = context;
  return gather(inquiry, `the reports of the agents of ${datacenter}`, async (options) => {
    const { conditions, unchecked } = await requester.serve(conditionsList, { name }, options);
    const isOwnName = [config.nodeName.toLowerCase(), datacenter].includes(name.toLowerCase());
    // `ownConditions` has those of this agent, but does not know the services without an agent.
    const isOther = (one: NodeCondition): boolean =>
      one.node !== config.nodeName ||
      datacenter !== config.datacenter ||
      (!isOwnName && conditionKindOf(one.name)?.affectsAgentless === true);
    const checked = [`the failures that the agents of ${datacenter} report about it`];
    return { ...evidenceOf({ conditions: conditions.filter(isOther), unchecked }), checked };
  });
}

/** The conditions of this datacenter whose subject is another one, such as a refused tenant. */
export function conditionsAboutPeer(inquiry: Inquiry): Promise<Evidence> {
  const { requester, config, local } = inquiry.context;
  const [own, peer] = [config.datacenter, inquiry.datacenter];
  if (peer === own) return Promise.resolve({});
  const what = `the failures that the agents of ${own} report about ${peer}`;
  return gather({ ...inquiry, datacenter: own, namedDatacenter: own }, what, async (options) => {
    const reported = await requester.serve(conditionsList, { name: own }, options);
    const may = await local.authorizer.permissionsOf(inquiry.token);
    const node = config.nodeName;
    // This agent's latest conditions may not have reached the leader yet.
    const latest = may({ resource: 'node', name: node, access: 'read' })
      ? local.conditions.list()
      : [];
    const conditions = [
      ...reported.conditions.filter((one) => one.node !== node),
      ...latest.map((one) => ({ node, ...one })),
    ].filter(
      ({ name, subject, service }) =>
        subject === peer && service === '' && conditionKindOf(name)?.namesDatacenters,
    );
    return { ...evidenceOf({ ...reported, conditions }), checked: [what] };
  });
}

/** The conditions of the asked agent, which it knows even if it reaches no server. */
export function ownConditions(inquiry: Inquiry): Promise<Evidence> {
  const { context, token } = inquiry;
  const { local, config } = context;
  const node = config.nodeName;
  const all = local.conditions.list().map((one) => ({ node, ...one }));
  if (all.length === 0 || inquiry.datacenter !== config.datacenter) return Promise.resolve({});
  return gather(inquiry, 'the failures of this agent, which its log lists', async () => {
    const may = await local.authorizer.permissionsOf(token);
    // `agent:read` already opens the log. The recovery token has it while no server answers.
    const isAllowed =
      may({ resource: 'operator', name: '', access: 'read' }) ||
      may({ resource: 'agent', name: node, access: 'read' });
    if (!isAllowed) throw new RequestError('DENIED', 'the token is not known to have agent:read');
    const name = inquiry.name.toLowerCase();
    const isHost = [...local.services.services().values()].some(
      ({ service }) =>
        service.toLowerCase() === name &&
        may({ resource: 'service', name: service, access: 'read' }),
    );
    const hosts = new Set(isHost ? [node.toLowerCase()] : []);
    const isDatacenter = name === config.datacenter;
    return evidenceOf(selectConditions(all, { name, isDatacenter, hosts, may }));
  });
}

function evidenceOf({ conditions, unchecked }: ConditionList): Evidence {
  const sorted = [...conditions].sort((a, b) => ORDER.indexOf(a.name) - ORDER.indexOf(b.name));
  return { causes: sorted.map(causeOf), unchecked };
}

function causeOf({ name, node, subject: part, evidence, sinceWallMs }: NodeCondition): SentCause {
  const kind = conditionKindOf(name) ?? NEWER_KIND;
  const [text, cure] = [kind.text, cureOf(kind, evidence)];
  const subject = part === '' ? node : `${part} on ${node}`;
  // Unlike `toISOString`, this does not throw for a time out of range.
  const since = sinceWallMs > 0 ? [`since ${new Date(sinceWallMs).toJSON()}`] : [];
  return { cause: name, subject, text: `${subject} ${text}`, cure, evidence: [evidence, ...since] };
}

/** The refused reload of the asked agent, whose files may define a name that nobody knows. */
export async function refusedReload(inquiry: Inquiry): Promise<Evidence> {
  const { causes = [] } = await ownConditions({
    ...inquiry,
    name: inquiry.context.config.nodeName,
  });
  return { causes: causes.filter(({ cause }) => cause === 'reload-failed') };
}

/**
 * The heartbeats for instances that are not registered, unless `told` has them. They name no service, so
 * they may be those of one that the catalog lacks.
 */
export async function unknownHeartbeats(
  inquiry: Inquiry,
  told: readonly Evidence[],
): Promise<Evidence> {
  const kind = 'instance-unknown';
  if (told.some(({ causes = [] }) => causes.some(({ cause }) => cause === kind))) return {};
  const { context, datacenter } = inquiry;
  return await gather(inquiry, `the reports of the agents of ${datacenter}`, async (options) => {
    const { conditions } = await context.requester.serve(
      conditionsList,
      { name: datacenter },
      options,
    );
    return { causes: conditions.filter(({ name }) => name === kind).map(causeOf) };
  });
}

/** The last known DNS answers of the asked agent, since callers may still get a name that fails. */
export async function staleAnswers(inquiry: Inquiry): Promise<Evidence> {
  const { config, local } = inquiry.context;
  const { nodeName: name, datacenter } = config;
  const isStale = (kind: string): boolean => kind === 'dns-stale-answers';
  const isShownAlready = [name.toLowerCase(), datacenter].includes(inquiry.name.toLowerCase());
  if (isShownAlready || !local.conditions.list().some((one) => isStale(one.name))) return {};
  const { causes = [] } = await ownConditions({ ...inquiry, name, datacenter });
  return { causes: causes.filter(({ cause }) => isStale(cause)) };
}

/** Drops the conditions that only say why a service is missing. */
export function withoutAbsences(evidence: Evidence): Evidence {
  const { causes = [] } = evidence;
  return {
    ...evidence,
    causes: causes.filter(({ cause }) => !conditionKindOf(cause)?.explainsAbsence),
  };
}
