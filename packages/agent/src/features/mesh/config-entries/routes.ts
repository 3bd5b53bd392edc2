import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { json, text } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { indexParameter } from '../../../kit/http/index-parameter.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import { filterOf } from '../../data/catalog/list-query.js';
import type { RouteContext } from '../../route-context.js';
import type { Condition } from './commands.js';
import { noEffectNotice } from './effect.js';
import { configApply, configDelete, configGet, configList } from './endpoints.js';
import { entryBody } from './entry-body.js';
import { kindNamed } from './kinds.js';
import { missingDatacenterNotice, missingServiceNotice } from './missing-services.js';
import { missingSubsetNotice } from './missing-subsets.js';
import { REGION_KIND, regionWrite } from './region-entry.js';
import { configEntrySchema, entryView } from './view.js';
import { storedFormOf } from './written-back.js';

/** The routes of config entries. */
export function configRoutes(context: RouteContext): readonly TypedRoute[] {
  const { requester } = context;
  return [
    {
      path: '/v1/config',
      summary: 'Writes a config entry.',
      methods: {
        PUT: async (request) => {
          const given = await request.json(entryBody);
          const condition = conditionOf(request);
          const entry = await storedFormOf(given, requester, request.options);
          const change = { entry, ...condition };
          const isDone = await (entry.kind === REGION_KIND
            ? requester.serve(regionWrite, { ...change, isDeleted: false }, request.options)
            : requester.write(configApply, change, request.options));
          const missing = await Promise.all([
            missingSubsetNotice(entry, requester, request.options),
            missingServiceNotice(entry, requester, request.options),
            missingDatacenterNotice(entry, requester, request.options),
          ]);
          const notice = noEffectNotice(entry, ...missing);
          return json(isDone, notice === undefined ? {} : { 'X-Konsul-No-Effect': notice });
        },
      },
    },
    {
      path: '/v1/config/:kind',
      summary: 'Lists the config entries of a kind.',
      methods: {
        GET: (request) => listEntries(context, request),
      },
    },
    {
      path: '/v1/config/:kind/:name',
      summary: 'Reads or deletes a config entry.',
      methods: {
        GET: (request) => readEntry(context, request),
        DELETE: async (request) => {
          const condition = conditionOf(request);
          // Earlier releases stored names with NUL.
          const named = { kind: kindOf(request), name: request.uncheckedParameter('name') };
          const change = { entry: { ...named, content: {} }, ...condition, isDeleted: true };
          const isDone = await (named.kind === REGION_KIND
            ? requester.serve(regionWrite, change, request.options)
            : requester.write(configDelete, { ...named, ...condition }, request.options));
          return json(condition.isConditional ? isDone : {});
        },
      },
    },
  ];
}

async function listEntries(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/config/:kind'>> {
  const filter = filterOf(request, configEntrySchema);
  return await answerRead(context, request, {
    endpoint: configList,
    query: { kind: kindOf(request), name: '' },
    answer: (entries) => json(filter.list(entries.map(entryView))),
  });
}

function readEntry(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/config/:kind/:name'>> {
  const query = { kind: kindOf(request), name: request.parameter('name'), isForCaller: true };
  const missing = `Config entry not found for "${query.kind}" / "${query.name}"`;
  return answerRead(context, request, {
    endpoint: configGet,
    query,
    answer: ([entry]) => (entry === undefined ? text(404, missing) : json(entryView(entry))),
  });
}

function kindOf(request: ApiRequest): string {
  const kind = request.parameter('kind').toLowerCase();
  if (kindNamed(kind) !== undefined) return kind;
  throw new HttpError(400, `invalid config entry kind: ${request.parameter('kind')}`);
}

/** Reads `?cas`. @throws HttpError 400 if it is no index. */
export function conditionOf(request: ApiRequest): Condition {
  if (!request.query.has('cas')) return { isConditional: false, expectedIndex: 0 };
  return {
    isConditional: true,
    expectedIndex: indexParameter(request, 'cas', 'error parsing cas value'),
  };
}
