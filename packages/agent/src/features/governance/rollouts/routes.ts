import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { json, text } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { decodeJson } from '../../../kit/http/json-decode.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { scheduleBody, startBody } from './body.js';
import { writeOf } from './change-body.js';
import {
  rolloutGet,
  rolloutList,
  rolloutOverview,
  rolloutPrefixApply,
  rolloutPrefixList,
  rolloutStart,
  rolloutSteer,
} from './endpoints.js';
import { quoteKey } from './item-types.js';
import { CHANGES_MAX, HOLD_MS_DEFAULT, ROLLOUT_BYTES_MAX } from './limits.js';
import type { SteerAction } from './messages.js';
import type { RequestedWrite } from './requested-writes.js';
import { datacentersView, prefixView, rolloutView } from './views.js';

const steering: Readonly<Record<SteerAction, string>> = {
  pause:
    'Pauses a rollout before its next wave. Waves that have begun keep the new values, and their health is still watched.',
  continue: 'Resumes a paused rollout. Its hold time starts again.',
  abort: 'Rolls a rollout back in all datacenters, even if it is done.',
};

/** The routes of rollouts and rollout prefixes. */
export function rolloutRoutes(context: RouteContext): readonly TypedRoute[] {
  const { requester } = context;
  return [
    {
      path: '/v1/rollouts',
      summary: 'Lists the rollouts of global data, the newest first.',
      methods: {
        GET: (request) =>
          answerRead(context, request, {
            endpoint: rolloutList,
            query: {},
            answer: (rollouts) => json(rollouts.map(rolloutView)),
          }),
      },
    },
    {
      path: '/v1/rollout',
      summary: 'Starts a rollout: changes to global data that reach the datacenters in waves.',
      methods: { PUT: (request) => start(context, request) },
    },
    {
      path: '/v1/rollout/:id',
      summary:
        'Reads a rollout with its old and new values. A rollout that was rolled back keeps the values only if they fit into 64 KiB.',
      methods: {
        GET: (request) =>
          answerRead(context, request, {
            endpoint: rolloutGet,
            query: request.parameter('id'),
            answer: ([found]) =>
              found === undefined
                ? text(404, `there is no rollout ${JSON.stringify(request.parameter('id'))}`)
                : json(rolloutView(found)),
          }),
      },
    },
    {
      path: '/v1/rollout/:id/datacenters',
      summary:
        'Asks each datacenter whether it serves the values of a rollout, and whether it is healthy.',
      methods: {
        GET: async (request) => {
          const id = request.parameter('id');
          return json(datacentersView(await requester.serve(rolloutOverview, id, request.options)));
        },
      },
    },
    ...(Object.keys(steering) as SteerAction[]).map(
      (action): TypedRoute => ({
        path: `/v1/rollout/:id/${action}`,
        summary: steering[action],
        methods: {
          PUT: async (request) => {
            const asked = { id: request.parameter('id'), action, conflictCount: 0 };
            return json(rolloutView(await requester.serve(rolloutSteer, asked, request.options)));
          },
        },
      }),
    ),
    ...prefixRoutes(context),
  ];
}

async function start(
  { requester, config, rng }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/rollout'>> {
  const isDryRun = request.isOn('dry-run');
  const limit = { bytesMax: 2 * ROLLOUT_BYTES_MAX, advice: 'Start several smaller rollouts.' };
  const body = decodeJson(await request.bytes(limit), startBody);
  const { length } = body.Changes;
  if (length === 0 || length > CHANGES_MAX) {
    throw new HttpError(400, `a rollout needs 1 to ${CHANGES_MAX} Changes, got ${length}`);
  }
  const { options } = request;
  const context = { requester, options, rng, valueBytesMax: config.limits.kvMaxValueBytes };
  const writes: RequestedWrite[] = [];
  for (const change of body.Changes) writes.push(await writeOf(change, context));
  const overview = await requester.serve(
    rolloutStart,
    {
      id: body.ID,
      description: body.Description,
      writes,
      waves: body.Waves,
      holdMs: body.Hold ?? 0,
      hasHold: body.Hold !== undefined,
      isDryRun,
    },
    options,
  );
  return json({ ...rolloutView(overview.rollout), Datacenters: datacentersView(overview) });
}

function prefixRoutes(context: RouteContext): readonly TypedRoute[] {
  const { requester } = context;
  const deletion = { waves: [], holdMs: 0, isDeletion: true };
  return [
    {
      path: '/v1/rollout-prefixes',
      summary: 'Lists the prefixes below which plain writes of keys become rollouts.',
      methods: {
        GET: (request) =>
          answerRead(context, request, {
            endpoint: rolloutPrefixList,
            query: {},
            answer: (prefixes) => json(prefixes.map(prefixView)),
          }),
      },
    },
    {
      path: '/v1/rollout-prefix/*',
      summary: 'Sets or deletes the waves in which keys below a prefix change.',
      methods: {
        PUT: async (request) => {
          const body = await request.json(scheduleBody);
          const setting = {
            prefix: request.tailBytes,
            waves: body.Waves,
            holdMs: body.Hold ?? HOLD_MS_DEFAULT,
            isDeletion: false,
          };
          return json(await requester.serve(rolloutPrefixApply, setting, request.options));
        },
        DELETE: async ({ tailBytes: prefix, options }) =>
          (await requester.serve(rolloutPrefixApply, { ...deletion, prefix }, options))
            ? json(true)
            : text(404, `there is no rollout prefix ${quoteKey(prefix)}`),
      },
    },
  ];
}
