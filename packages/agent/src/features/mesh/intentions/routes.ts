import type * as api from '@konsul/client/api';
import { parseIdentity } from '@konsul/mesh/core';
import { answerGathered, answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import {
  onlyDefault,
  type ReadersOf,
  record,
  text as textField,
} from '../../../kit/http/json-decode.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import { REGION_REFUSAL } from '../../../request/access-rule.js';
import { foldCase } from '../../../store/byte-string.js';
import { filterOf } from '../../data/catalog/list-query.js';
import type { RouteContext } from '../../route-context.js';
import type { Condition } from '../config-entries/commands.js';
import { conditionOf } from '../config-entries/routes.js';
import { intentionAccess } from './access.js';
import { readDefinition, serviceName } from './body.js';
import { editIntention } from './change-entry.js';
import { type Ends, type IntentionCommand, settingOf } from './commands.js';
import { defaultDecision } from './default-decision.js';
import {
  EVERY_INTENTION,
  intentionApply,
  intentionCheck,
  intentionList,
  intentionMatch,
} from './endpoints.js';
import {
  changeIntention,
  createIntention,
  deleteById,
  missing,
  readIntention,
} from './id-routes.js';
import { concerns, type Intention, JWT_REFUSAL } from './model.js';
import { intentionSchema, intentionView, permissionsView, reasonOf } from './views.js';

const authorizeBody = record({
  Target: textField,
  ClientCertURI: textField,
  ClientCertSerial: textField,
  Namespace: onlyDefault,
  Partition: onlyDefault,
} satisfies ReadersOf<api.AgentAuthorizeParams>);

/** Routes for intentions, which say which services may connect to which. */
export function intentionRoutes(context: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/connect/intentions',
      summary: 'Lists intentions by precedence; POST creates one.',
      methods: {
        GET: (request) => listIntentions(context, request),
        POST: (request) => createIntention(context, request),
      },
    },
    {
      path: '/v1/connect/intentions/exact',
      summary: 'Reads, sets or deletes the intention between two services.',
      methods: {
        GET: (request) => readExact(context, request),
        PUT: (request) => setExact(context, request),
        DELETE: (request) => deleteExact(context, request),
      },
    },
    {
      path: '/v1/connect/intentions/match',
      summary: 'The intentions of services, as source or as destination.',
      methods: { GET: (request) => answerMatch(context, request) },
    },
    {
      path: '/v1/connect/intentions/check',
      summary: 'Whether one service may connect to another.',
      methods: { GET: (request) => answerCheck(context, request) },
    },
    {
      path: '/v1/connect/intentions/:id',
      summary: 'Reads, changes or deletes an intention that was created by POST.',
      methods: {
        GET: (request) => readIntention(context, request),
        PUT: (request) => changeIntention(context, request),
        DELETE: (request) => deleteById(context, request),
      },
    },
    {
      path: '/v1/connect/access/*',
      summary: 'All rules by which a service admits callers: intentions, the default and regions.',
      methods: { GET: (request) => answerAccess(context, request) },
    },
    {
      path: '/v1/agent/connect/authorize',
      summary: 'Whether a service accepts a client with this certificate.',
      methods: { POST: (request) => authorize(context, request) },
    },
  ];
}

async function listIntentions(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/connect/intentions'>> {
  const filter = filterOf(request, intentionSchema);
  return await answerRead(context, request, {
    endpoint: intentionList,
    query: EVERY_INTENTION,
    answer: (all) => json(filter.list(all.map(intentionView))),
  });
}

function requiredName(request: ApiRequest, name: string): string {
  const given = request.text(name);
  if (given !== '') return serviceName(given);
  throw new HttpError(400, `required query parameter '${name}' not set`);
}

function endsOf(request: ApiRequest): Ends {
  const source = requiredName(request, 'source');
  return { source, destination: requiredName(request, 'destination') };
}

function readExact(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/connect/intentions/exact'>> {
  const { source, destination } = endsOf(request);
  // Ignore the letter case of the destination, as writes do.
  const folded = foldCase(destination);
  let found: Intention | undefined;
  return answerGathered(context, request, {
    endpoint: intentionList,
    query: { by: 'destination', names: [destination] },
    gather(part) {
      found ??= part.find((one) => one.source === source && foldCase(one.destination) === folded);
    },
    answer: () => (found === undefined ? missing() : json(intentionView(found))),
  });
}

async function setExact(context: RouteContext, request: ApiRequest): Promise<ApiResponse<boolean>> {
  const condition = conditionOf(request);
  const ends = endsOf(request);
  const command = settingOf(await readDefinition(request, '', () => ends));
  return await writeExact(context, request, { ...condition, command });
}

async function deleteExact(
  context: RouteContext,
  request: ApiRequest,
): Promise<ApiResponse<boolean>> {
  const condition = conditionOf(request);
  const command = { type: 'intention-delete', ...endsOf(request) } as const;
  return await writeExact(context, request, { ...condition, command });
}

async function writeExact(
  context: RouteContext,
  request: ApiRequest,
  { command, isConditional, expectedIndex }: Condition & { readonly command: IntentionCommand },
): Promise<ApiResponse<boolean>> {
  const isDone = isConditional
    ? await editIntention(context, request, { command, condition: 'index', expectedIndex })
    : await context.requester.write(intentionApply, command, request.options);
  return json(isDone);
}

function answerMatch(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/connect/intentions/match'>> {
  const by = request.text('by');
  if (by !== 'source' && by !== 'destination') {
    throw new HttpError(
      400,
      by === ''
        ? "required query parameter 'by' not set"
        : "'by' parameter must be one of 'source' or 'destination'",
    );
  }
  const given = request.query.getAll('name');
  if (given.length === 0) throw new HttpError(400, "required query parameter 'name' not set");
  const names = given.map(serviceName);
  const found: Intention[] = [];
  return answerGathered(context, request, {
    endpoint: intentionMatch,
    query: { by, names },
    gather: (part) => void found.push(...part),
    answer: () =>
      json(
        Object.fromEntries(
          names.map((name) => [
            name,
            found.filter((one) => concerns(one, by, name)).map(intentionView),
          ]),
        ),
      ),
  });
}

function answerCheck(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/connect/intentions/check'>> {
  const query = { ...endsOf(request), isAuthorization: false };
  return answerRead(context, request, {
    endpoint: intentionCheck,
    query,
    answer: ([first]) =>
      json({
        Allowed:
          first === undefined
            ? defaultDecision(context.config).isAllowed
            : first.action === 'allow',
      }),
  });
}

async function authorize(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'POST /v1/agent/connect/authorize'>> {
  const { Target: target, ClientCertURI: uri } = await request.json(authorizeBody);
  if (target === '') throw new HttpError(400, 'Target service must be specified');
  const identity = parseIdentity(uri);
  if (identity === undefined) {
    throw new HttpError(400, 'ClientCertURI not a valid Connect identifier');
  }
  if (identity.type !== 'service') {
    throw new HttpError(400, 'ClientCertURI not a valid Service identifier');
  }
  const query = {
    source: identity.service,
    destination: serviceName(target),
    isAuthorization: true,
    datacenters: [identity.datacenter, context.config.datacenter],
  };
  const { value } = await context.requester.read(intentionCheck, query, request.options);
  const [first] = value;
  const { isAllowed, reason } = defaultDecision(context.config);
  if (first === undefined) return json({ Authorized: isAllowed, Reason: reason });
  const { action, permissions, description } = first;
  if (
    action === 'deny' &&
    (description.startsWith(REGION_REFUSAL) || description === JWT_REFUSAL)
  ) {
    return json({ Authorized: false, Reason: description });
  }
  // If the intention has per-request rules, include them, so that an HTTP-aware proxy can apply
  // them. Other callers read only `Authorized`, which is false in this case.
  const rules =
    permissions.length > 0 &&
    ({
      Permissions: permissionsView(first),
      DefaultAllow: isAllowed,
    } satisfies Partial<api.AgentAuthorize>);
  return json({ Authorized: action === 'allow', Reason: reasonOf(first), ...rules });
}

function answerAccess(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/connect/access/*name'>> {
  const service = serviceName(request.requiredTail('Missing service name'));
  return answerRead(context, request, {
    endpoint: intentionAccess,
    query: { service, datacenter: request.datacenter || context.config.datacenter },
    answer: ({ intentions, regions }) =>
      json({
        Intentions: intentions.map(intentionView),
        DefaultAllow: defaultDecision(context.config).isAllowed,
        Regions: regions.map(({ datacenters }) => ({ Datacenters: datacenters })),
      }),
  });
}
