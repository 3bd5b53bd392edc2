import { answerWithin } from '../../../cluster/promises.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { json } from '../../../kit/http/api-response.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { AgentAuthorizer } from '../../../request/authorizer.js';
import { RequestError } from '../../../request/request-error.js';
import type { LocalServices } from '../../data/catalog/local-services.js';
import type { RouteContext } from '../../route-context.js';
import { explainName } from './endpoints.js';
import { explainDatacenter } from './explain-datacenter.js';
import { explanationOf, explanationView } from './explanation.js';
import type { Explanation } from './messages.js';
import type { Prober } from './server/prober.js';
import { subjectOf } from './subject.js';

/** The context of these routes. */
export type ExplainContext = RouteContext<{
  readonly authorizer: AgentAuthorizer;
  readonly prober: Pick<Prober, 'lookAt'>;
  readonly services: LocalServices;
}>;

/**
 * The timeout for the servers' answer. It leaves the agent time to probe the servers itself if they
 * do not answer.
 */
const SERVERS_TIMEOUT_MS = 7500;
/** If the servers have not answered after this time, the agent starts to probe them itself. */
const TIMEOUT_MS = 1000;

/** The route that explains failures. */
export function explainRoutes(context: ExplainContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/internal/explain/*',
      summary:
        'Why a datacenter, a service or a node does not work, with the cure; without a name, the datacenter of the agent.',
      methods: { GET: async (request) => json(explanationView(await explain(context, request))) },
    },
  ];
}

/**
 * Requests an explanation from the servers of the datacenter that the request names. If they do not
 * answer, explains instead why that datacenter cannot be reached.
 */
async function explain(context: ExplainContext, request: ApiRequest): Promise<Explanation> {
  const { config } = context;
  const { name, datacenter = request.datacenter } = subjectOf(request.tail, config);
  const isFar = datacenter !== '' && datacenter !== config.datacenter;
  if (!isFar) {
    const explanation = await askOrLook(context, request, name);
    const own = withOwnService(context, name, explanation);
    if (own === explanation) return own;
    const may = await context.local.authorizer.permissionsOf(request.token);
    return may({ resource: 'service', name, access: 'read' }) ? own : explanation;
  }
  const ask = askOrLook(context, request, datacenter);
  // Its result is not needed if the other datacenter answers.
  ask.catch(() => undefined);
  try {
    const { options } = request;
    return await answerWithin(SERVERS_TIMEOUT_MS, context.clock, (signal) =>
      context.requester.serve(explainName, { name }, { ...options, datacenter, signal }),
    );
  } catch (error) {
    if (isRefusal(error)) throw error;
    return reasonFor(error, await ask);
  }
}

/**
 * Requests an explanation from the servers of this datacenter. If none answers, probes the servers
 * to explain why.
 */
async function askOrLook(
  { requester, local, config, clock }: ExplainContext,
  { options }: ApiRequest,
  name: string,
): Promise<Explanation> {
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
    return await answerWithin(SERVERS_TIMEOUT_MS, clock, (signal) =>
      requester.serve(explainName, { name }, { ...options, datacenter: config.datacenter, signal }),
    );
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
function reasonFor(error: unknown, explanation: Explanation): Explanation {
  if (explanation.isWorking && explanation.causes.length === 0) throw error;
  return explanation;
}

function isRefusal(error: unknown): boolean {
  return error instanceof RequestError && (error.code === 'DENIED' || error.code === 'INVALID');
}

/**
 * Handles a service that is registered on this agent but missing from the catalogue. The servers
 * know nothing of this instance, so their explanation is replaced with the cause
 * `not-registered`.
 */
function withOwnService(
  { config, local }: ExplainContext,
  name: string,
  explanation: Explanation,
): Explanation {
  const wanted = name.toLowerCase();
  const isHere = [...local.services.services().values()].some(
    ({ service }) => service.toLowerCase() === wanted,
  );
  const isElsewhere = explanation.causes.some(({ cause }) =>
    ['service-elsewhere', 'service-cut-off'].includes(cause),
  );
  if (!isHere || (explanation.kinds.length > 0 && !isElsewhere)) return explanation;
  const subject = `${name} on ${config.nodeName}`;
  const evidence = [`the catalogue of ${config.datacenter} has no service ${name}`];
  const causes = [{ cause: 'not-registered', subject, evidence }] as const;
  return explanationOf(name, ['service'], [{ isWorking: false, causes }]);
}
