import { answerWithin } from '../../../cluster/promises.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { json } from '../../../kit/http/api-response.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import { hasReason, RequestError } from '../../../request/request-error.js';
import { LOCAL_NAME, meantDatacenter } from '../../data/catalog/local-name.js';
import {
  conditionsAboutPeer,
  ownConditions,
  refusedReload,
  reportedConditions,
  staleAnswers,
  unknownHeartbeats,
  withoutAbsences,
} from './agent/condition-evidence.js';
import { deniedUpstreams } from './agent/denied-upstreams.js';
import type { DialMode } from './agent/dial-instances.js';
import { failedNodesOf } from './agent/failed-nodes.js';
import { followLookup, type Lookup } from './agent/follow-lookup.js';
import { explainByLookup } from './agent/foreign-lookup.js';
import type { ExplainContext, Inquiry } from './agent/inquiry.js';
import { dnsNameOfQuery, queryIn } from './agent/named-query.js';
import { refusedEnrolment } from './agent/own-enrolment.js';
import { compareOwnInstances } from './agent/own-instances.js';
import { sidecarEvidence } from './agent/sidecar-evidence.js';
import { explainUnknownName } from './agent/unknown-name.js';
import { explainName } from './endpoints.js';
import { explainDatacenter } from './explain-datacenter.js';
import {
  type Evidence,
  explanationOf,
  explanationView,
  type FullExplanation,
  withEvidence,
} from './explanation.js';
import type { ExplainRequest, Explanation } from './messages.js';
import { isHiddenFromDns, ONLY_IN_MESH, onlyByDns } from './service-verdict.js';
import { dnsNameOf, type Subject, subjectOf } from './subject.js';

/**
 * The timeout for the servers' answer. It leaves the agent time to probe the servers itself if they
 * do not answer.
 */
const SERVERS_TIMEOUT_MS = 7500;
/** If the servers have not answered after this time, the agent starts to probe them itself. */
const TIMEOUT_MS = 1000;
/** Evidence that takes longer is left out, because the command waits only a little longer. */
const ANSWER_TIMEOUT_MS = 8000;

/** The route that explains failures. */
export function explainRoutes(context: ExplainContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/internal/explain/*',
      summary:
        'Why a datacenter, a service or a node does not work, with the fix; without a name, the datacenter of the agent.',
      methods: { GET: async (request) => json(explanationView(await explain(context, request))) },
    },
  ];
}

/** Adds the evidence that this agent gathers to the explanation of the servers. */
async function explain(
  context: ExplainContext,
  request: ApiRequest,
  given = request.tail,
  deadlineAtMs = context.clock.nowMs() + ANSWER_TIMEOUT_MS,
): Promise<FullExplanation> {
  const refused = refusedEnrolment(context);
  if (refused !== undefined) return refused;
  const { config } = context;
  const { token } = request;
  const dial = dialModeOf(request);
  const subject = subjectOf(given, config);
  const dnsName = dnsNameOf(given, config);
  const datacenter = await datacenterOf(context, request, subject);
  const name = (await queriedService(context, dnsName, token)) || subject.name || datacenter;
  const asked: Inquiry = {
    context,
    token,
    name,
    datacenter,
    namedDatacenter: datacenter,
    deadlineAtMs,
  };
  const reply = await askServers(asked, request, dnsName);
  if (reply instanceof RequestError) return await explainByLookup(asked, dnsName, reply);
  const { explanation, isAnswer } = reply;
  const isDatacenter = explanation.kinds.includes('datacenter');
  const place = isDatacenter ? explanation.name.toLowerCase() : datacenter;
  const inquiry = { ...asked, name: explanation.name, datacenter: place };
  if (!isAnswer)
    return withEvidence(
      explanation,
      await Promise.all([ownConditions(inquiry), staleAnswers(inquiry)]),
    );
  const [lookup, intentions, nodes, ofPeer, ...told] = await Promise.all([
    lookUp(asked, explanation, {
      dnsName,
      dial: explanation.kinds.includes('service') ? dial : undefined,
    }),
    explanation.kinds.includes('service') ? deniedUpstreams(asked) : {},
    isDatacenter && explanation.isWorking ? failedNodesOf(inquiry, explanation) : {},
    isDatacenter
      ? conditionsAboutPeer(inquiry)
      : explanation.isWorking
        ? {}
        : staleAnswers(inquiry),
    ownConditions(inquiry),
    isDatacenter && !explanation.isWorking ? {} : reportedConditions(inquiry),
    compareOwnInstances(asked),
    explanation.kinds.includes('service') ? sidecarEvidence(asked) : {},
  ]);
  const isUnknown = explanation.kinds.length === 0;
  const ofAgents = isUnknown ? told : told.map(withoutAbsences);
  const evidence = [...ofAgents, lookup, intentions, nodes, ofPeer];
  // An agent has told of a service that the catalogue lacks, so the name is not unknown.
  const isUnregistered =
    (isUnknown || (isElsewhere(explanation) && !isDatacenter)) &&
    ofAgents.some(({ causes = [] }: Evidence) => causes.length > 0);
  if (isUnregistered) return withEvidence(explanationOf(name, ['service'], []), evidence);
  const query = isUnknown && dnsName === undefined ? await dnsNameOfQuery(asked) : undefined;
  if (query !== undefined) return await explain(context, request, query, deadlineAtMs);
  const byLookup = isUnknown && (await explainUnknownName(asked, explanation, { dnsName, dial }));
  if (byLookup) return byLookup;
  const mayBeAlias = isUnknown && given.toLowerCase() === LOCAL_NAME;
  if (
    mayBeAlias &&
    (await datacenterOf(context, request, { ...subject, datacenter: LOCAL_NAME })) !== LOCAL_NAME
  )
    return await explain(context, request, config.datacenter, deadlineAtMs);
  if (isUnknown) evidence.push(await refusedReload(inquiry));
  if (mayBeLost(explanation)) evidence.push(await unknownHeartbeats(inquiry, ofAgents));
  return withEvidence(lookup.isResolved ? resolved(explanation, dnsName) : explanation, evidence);
}

/** Whether the name may be that of a service without an agent, of which the catalog lists nothing. */
function mayBeLost(explanation: Explanation): boolean {
  const { kinds, causes } = explanation;
  if (kinds.includes('datacenter')) return false;
  const isDelisted = causes.some(({ cause }) => cause === 'instance-delisted');
  return kinds.length === 0 || isDelisted || isElsewhere(explanation);
}

/** If no server tells whether a datacenter is named `local`, the own one needs the explanation. */
async function datacenterOf(
  { config, clock, requester }: ExplainContext,
  request: ApiRequest,
  { datacenter }: Subject,
): Promise<string> {
  const own = config.datacenter;
  if (datacenter !== LOCAL_NAME) return datacenter ?? (request.datacenter || own);
  const meant = (): Promise<string> => meantDatacenter(datacenter, own, requester);
  return await answerWithin(TIMEOUT_MS, clock, meant).catch(() => own);
}

/** A name that leads to the other datacenters is already the cure of `service-elsewhere`. */
function resolved(explanation: Explanation, dnsName: string | undefined): Explanation {
  const causes = explanation.causes.filter(({ cause }) => cause !== 'service-elsewhere');
  const isByResolver = dnsName === undefined && isElsewhere(explanation);
  return { ...explanation, causes, ...(isByResolver && { verdicts: [onlyByDns()] }) };
}

function dialModeOf(request: ApiRequest): DialMode | undefined {
  const weaker = request.isOn('try-dial') ? 'trial' : undefined;
  return request.isOn('dial') ? 'required' : weaker;
}

/** Follows the lookup of a name that has a working instance according to the servers. */
async function lookUp(
  inquiry: Inquiry,
  explanation: Explanation,
  lookup: Pick<Lookup, 'dnsName' | 'dial'>,
): Promise<Evidence> {
  const { kinds, isWorking, otherPort, verdicts } = explanation;
  const hasInstance = isWorking || verdicts.some(isHiddenFromDns);
  const isAway = isElsewhere(explanation);
  const isOnlyInMesh = verdicts[0]?.state === ONLY_IN_MESH;
  const isFollowed =
    lookup.dnsName === undefined
      ? kinds.includes('service') && (lookup.dial !== undefined || !isOnlyInMesh)
      : kinds.includes('service') || kinds.includes('node');
  return hasInstance && isFollowed
    ? await followLookup(inquiry, { ...lookup, isElsewhere: isAway, isOnlyInMesh, otherPort })
    : {};
}

/** The service of a prepared query's DNS name. Empty for any other name, or if the lookup fails. */
async function queriedService(
  { local, clock }: ExplainContext,
  dnsName: string | undefined,
  token: string,
): Promise<string> {
  if (dnsName === undefined || !/\.query\./i.test(dnsName)) return '';
  return await answerWithin(TIMEOUT_MS, clock, () => local.dns.lookUp(dnsName, token)).then(
    ({ service }) => service,
    () => '',
  );
}

function isElsewhere({ causes }: Explanation): boolean {
  return causes.some(({ cause }) => cause === 'service-elsewhere' || cause === 'service-cut-off');
}

interface Reply {
  readonly explanation: Explanation;
  /** False if the servers did not answer, and the explanation says why. */
  readonly isAnswer: boolean;
}

/**
 * Requests an explanation from the servers of the inquiry's datacenter. If they do not answer,
 * explains instead why that datacenter cannot be reached.
 *
 * @returns the refusal of another datacenter if a lookup can still tell something about the name.
 */
async function askServers(
  { context, name, datacenter }: Inquiry,
  request: ApiRequest,
  dnsName: string | undefined,
): Promise<Reply | RequestError> {
  const question = { name, query: queryIn(dnsName, context.config.segment) };
  if (datacenter === context.config.datacenter) return await askOrLook(context, request, question);
  const ask = askOrLook(context, request, { name: datacenter });
  // Its result is not needed if the other datacenter answers.
  ask.catch(() => undefined);
  try {
    const options = { ...request.options, namedDatacenter: request.ownToken && datacenter };
    const explanation = await answerWithin(SERVERS_TIMEOUT_MS, context.clock, (signal) =>
      context.requester.serve(explainName, question, { ...options, datacenter, signal }),
    );
    return { explanation, isAnswer: true };
  } catch (error) {
    const isForeign =
      hasReason(error, 'UNKNOWN_TOKEN', 'BLOCKED', 'TENANT', 'CLOSED_TO_TENANTS') ||
      (dnsName !== undefined && hasReason(error, 'DENIED'));
    // The answer of the own servers shows that the caller has the right to explanations.
    const mayAsk = (): Promise<boolean> =>
      ask.then(
        ({ isAnswer }) => isAnswer,
        () => false,
      );
    if (isForeign && name !== datacenter && (await mayAsk())) return error as RequestError;
    if (hasReason(error, 'CLOSED_TO_TENANTS')) {
      // A token that is unknown here is probably one of the hub, where no token would help.
      return await ask.catch((own: unknown) => {
        throw hasReason(own, 'UNKNOWN_TOKEN') ? error : own;
      });
    }
    if (isRefusal(error)) throw error;
    return reasonFor(error, (await ask).explanation);
  }
}

/**
 * Requests an explanation from the servers of this datacenter. If none answers, probes the servers
 * to explain why.
 */
async function askOrLook(
  { requester, local, config, clock }: ExplainContext,
  { options }: ApiRequest,
  question: ExplainRequest,
): Promise<Reply> {
  let own: Promise<Explanation> | undefined;
  const look = async (): Promise<Explanation> => {
    const { datacenter } = config;
    const diagnosis = explainDatacenter(await local.prober.lookAt(datacenter));
    return explanationOf(datacenter, ['datacenter'], [diagnosis]);
  };
  const lookAlone = (): Promise<Explanation> => {
    own ??= look();
    return own;
  };
  const cancel = clock.schedule(clock.nowMs() + TIMEOUT_MS, () => {
    lookAlone().catch(() => undefined);
  });
  try {
    const explanation = await answerWithin(SERVERS_TIMEOUT_MS, clock, (signal) =>
      requester.serve(explainName, question, { ...options, datacenter: config.datacenter, signal }),
    );
    return { explanation, isAnswer: true };
  } catch (error) {
    if (isRefusal(error)) throw error;
    return reasonFor(error, await lookAlone());
  } finally {
    cancel();
  }
}

/**
 * Returns the explanation of a datacenter whose servers gave `error` instead of an answer.
 * @throws that error if the explanation has no cause for it, since it would say that all is well.
 */
function reasonFor(error: unknown, explanation: Explanation): Reply {
  if (explanation.isWorking && explanation.causes.length === 0) throw error;
  return { explanation, isAnswer: false };
}

function isRefusal(error: unknown): boolean {
  return error instanceof RequestError && (error.code === 'DENIED' || error.code === 'INVALID');
}
