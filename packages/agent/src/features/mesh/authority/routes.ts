import type * as api from '@konsul/client/api';
import type { CachedAnswer } from '../../../kit/http/agent-cache.js';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, done, json, withHeaders } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { readOptionsOf } from '../../../kit/http/read-options.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { changeOf, configurationBody } from './configuration-body.js';
import { caConfiguration, caConfigure, caFound, caRoots } from './endpoints.js';
import { knownRoots } from './leaves/known-roots.js';
import { Leaves, leafIssuer } from './leaves/leaves.js';
import type { ServedLeaves } from './leaves/served-leaves.js';
import type { Roots } from './messages.js';
import { configurationView, leafView, rootsPem, rootsView } from './views.js';

/** The context of these routes. */
export type AuthorityContext = RouteContext<{ readonly servedLeaves: ServedLeaves }>;

type RootsAnswer = ApiResponse<api.CaRootList | Uint8Array>;

const PEM_CHAIN = 'application/pem-certificate-chain';

/** The routes of the certificate authority, for proxies, services and operators. */
export function authorityRoutes(context: AuthorityContext): readonly TypedRoute[] {
  const { requester, config } = context;
  const served = context.local.servedLeaves;
  const leaves = new Leaves({ ...context, served }, leafIssuer(context, config.datacenter));
  return [
    {
      path: '/v1/connect/ca/roots',
      summary: 'The root certificates that are trusted.',
      methods: { GET: (request) => answerRoots(context, request) },
    },
    {
      path: '/v1/agent/connect/ca/roots',
      summary:
        'The trusted root certificates from the cache of this agent, even while no server answers.',
      methods: { GET: (request) => answerKnownRoots(context, request) },
    },
    {
      path: '/v1/agent/connect/ca/leaf/:service',
      summary: 'A certificate for a service, with a private key that this agent generated.',
      rights: { GET: ['service:write'] },
      methods: { GET: (request) => answerLeaf(context, request, leaves) },
    },
    {
      path: '/v1/connect/ca/configuration',
      summary: 'Reads or changes how certificates are issued.',
      methods: {
        GET: (request) =>
          answerRead(context, request, {
            endpoint: caConfiguration,
            query: {},
            answer: (settings) => json(configurationView(settings)),
          }),
        PUT: async (request) => {
          const isRootWanted = request.isOn('rotate');
          const change = changeOf(await request.json(configurationBody), isRootWanted);
          await requester.serve(caConfigure, change, request.options);
          return done();
        },
      },
    },
  ];
}

async function answerRoots(context: AuthorityContext, request: ApiRequest): Promise<RootsAnswer> {
  let isFounded = false;
  const isPem = request.isOn('pem');
  const read = (): Promise<RootsAnswer> =>
    answerRead(context, request, {
      endpoint: caRoots,
      query: {},
      answer(roots) {
        isFounded = roots.roots.length > 0;
        return show(roots, isPem);
      },
    });
  const response = await read();
  if (isFounded) return response;
  await context.requester.serve(caFound, {}, request.options);
  return await read();
}

/**
 * Answers with the roots from the agent's cache. A blocking query waits on the servers, and gets
 * the cached roots if they do not answer.
 */
async function answerKnownRoots(
  context: AuthorityContext,
  request: ApiRequest,
): Promise<RootsAnswer> {
  const { minIndex = 0, waitMs = 0 } = readOptionsOf(request, context.config);
  const { options } = request;
  const isPem = request.isOn('pem');
  const known = await knownRoots(context, options);
  if (minIndex === 0 || known.answer.index !== minIndex) return showKnown(known, isPem);
  const waiting = { ...options, consistency: 'stale', minIndex, waitMs } as const;
  const answer = await context.requester.read(caRoots, {}, waiting).catch(() => known.answer);
  return showKnown({ answer, isHit: false, ageMs: 0 }, isPem);
}

function showKnown({ answer, isHit, ageMs }: CachedAnswer<Roots>, isPem: boolean): RootsAnswer {
  return withHeaders(show(answer.value, isPem), {
    'X-Consul-Index': String(answer.index),
    'X-Cache': isHit ? 'HIT' : 'MISS',
    ...(isHit ? { Age: String(Math.floor(ageMs / 1000)) } : {}),
  });
}

function show(roots: Roots, isPem: boolean): RootsAnswer {
  if (!isPem) return json(rootsView(roots));
  const bytes = new TextEncoder().encode(rootsPem(roots));
  return { type: 'bytes', bytes, contentType: PEM_CHAIN };
}

async function answerLeaf(
  context: AuthorityContext,
  request: ApiRequest,
  leaves: Leaves,
): Promise<ApiResponse<api.LeafCert>> {
  const service = request.parameter('service');
  if (service === '') throw new HttpError(400, 'Missing service name');
  const { minIndex = 0, waitMs = 0 } = readOptionsOf(request, context.config);
  const { token = '', signal } = request.options;
  const options = { token, ...(signal === undefined ? {} : { signal }) };
  const demand = (): Promise<void> =>
    request.demand({ resource: 'service', name: service, access: 'write' });
  // Check the caller's right here, because the agent may answer with a private key that it already
  // holds, without asking a server. Check again after a wait, since the right may be gone by then.
  await demand();
  const leaf = await leaves.get({ service, options, minIndex, waitMs });
  if (minIndex !== 0) await demand();
  return json(leafView(leaf), { 'X-Consul-Index': String(leaf.index) });
}
