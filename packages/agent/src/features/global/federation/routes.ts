import type * as api from '@konsul/client/api';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import {
  list,
  type ReadersOf,
  record,
  text as textField,
  whole,
} from '../../../kit/http/json-decode.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import { toByteString } from '../../../store/byte-string.js';
import type { GlobalKind } from '../../global-kind.js';
import type { RouteContext } from '../../route-context.js';
import { decidedDatacenter } from './decided-datacenter.js';
import {
  federationAct,
  federationForget,
  federationPreview,
  federationSetAside,
  federationStatus,
  federationTrial,
  federationWriteBack,
} from './endpoints.js';
import type { FederationRequest } from './messages.js';
import { federationView, forecastView, setAsideView } from './views.js';

const PATH = '/v1/operator/federation';
/**
 * Reads a list of set-aside items. Each is identified by `Index` and `Key`, as in the API's
 * listing.
 */
const itemNames = list(
  record({ Index: whole, Key: textField } satisfies ReadersOf<api.SetAsideName>),
);
const ACTIONS = ['found', 'join', 'remove', 'promote', 'switch'] as const;

const summaries: Readonly<Record<api.FederationAction, string>> = {
  found: 'Creates a federation with this datacenter as the primary.',
  join: 'Makes this datacenter a member of the federation of `name`.',
  remove:
    'Takes the datacenter `name` out of the federation. If it is the home, the primary becomes the home.',
  promote: 'Makes this datacenter the primary and the home, when the old primary is gone.',
  switch: 'Hands the role of the primary to the datacenter `name`, which becomes the home.',
};

/** The routes by which operators see and change the federation of datacenters. */
export function federationRoutes(
  context: RouteContext,
  kinds: readonly GlobalKind[],
): readonly TypedRoute[] {
  return [
    {
      path: PATH,
      summary:
        'The role and state of this datacenter in its federation, the members, and its replication lag. The primary reports the lag of each secondary.',
      methods: {
        GET: async ({ serveOptions }) =>
          json(federationView(await context.requester.serve(federationStatus, {}, serveOptions))),
      },
    },
    {
      path: `${PATH}/preview`,
      summary:
        'Forecasts what joining the federation of `name` would do to the global items of this datacenter.',
      methods: {
        GET: async (request) => {
          const name = datacenterOf(request, 'look at');
          const { options } = request;
          return json(
            forecastView(await context.requester.serve(federationPreview, name, options)),
          );
        },
      },
    },
    {
      path: `${PATH}/check`,
      summary:
        'Tells in `Refusal` why `action` would be refused with the same parameters; the field is empty if the action would be accepted. Changes nothing.',
      methods: { GET: (request) => tryOut(context, request) },
    },
    {
      path: `${PATH}/set-aside`,
      summary:
        'Global items that replication removed and set aside, each with the reason. PUT writes back the items that the body lists by `Index` and `Key`, and reports the result for each. DELETE forgets those whose `Index` is at most `up-to`.',
      methods: {
        GET: (request) =>
          answerRead(context, request, {
            endpoint: federationSetAside,
            query: {},
            answer: (items) => json(items.map((item) => setAsideView(kinds, item))),
          }),
        PUT: async (request) => {
          const [isForced, isPlan] = [request.isOn('overwrite'), request.isOn('plan')];
          const names = (await request.json(itemNames)).map((item) => ({
            atIndex: item.Index,
            key: toByteString(item.Key),
          }));
          const asked = { names, isForced, isPlan };
          return json(await context.requester.serve(federationWriteBack, asked, request.options));
        },
        DELETE: async (request) => {
          const upToIndex = wholeOf(request, 'up-to');
          // Require the index. Otherwise items that were set aside after the caller listed them
          // would be dropped without anybody having seen them.
          if (upToIndex === 0)
            throw new HttpError(400, 'Missing ?up-to= of the last Index to forget');
          const command = { type: 'forget-set-aside', upToIndex } as const;
          return json(await context.requester.write(federationForget, command, request.options));
        },
      },
    },
    {
      path: `${PATH}/compare`,
      summary: 'Makes this datacenter compare all its global data with the primary at once.',
      methods: {
        PUT: async ({ options }) => {
          // Unlike the other actions, `compare` is allowed even in a datacenter without access
          // control: it only triggers a comparison that replication would do later anyway.
          const request = { action: 'compare', datacenter: '', epoch: 0, without: 'nobody' };
          return json(
            federationView(await context.requester.serve(federationAct, request, options)),
          );
        },
      },
    },
    ...ACTIONS.map(
      (action): TypedRoute => ({
        path: `${PATH}/${action}`,
        summary: summaries[action],
        methods: { PUT: (request) => act(context, request, action) },
      }),
    ),
  ];
}

async function act(
  context: RouteContext,
  request: ApiRequest,
  action: api.FederationAction,
): Promise<ApiResponse<api.FederationStatus>> {
  const asked = federationRequestOf(request, action);
  await decidedDatacenter(context, request);
  return json(federationView(await context.requester.serve(federationAct, asked, request.options)));
}

/**
 * A dry run of {@link act}: answers with the reason why the action would be refused, or with an
 * empty text. Changes nothing.
 */
async function tryOut(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/operator/federation/check'>> {
  const text = request.text('action');
  const action = ACTIONS.find((one) => one === text);
  if (action === undefined) {
    throw new HttpError(400, `action must be one of ${ACTIONS.join(', ')}, got "${text}"`);
  }
  const asked = federationRequestOf(request, action);
  await decidedDatacenter(context, request);
  return json({ Refusal: await context.requester.serve(federationTrial, asked, request.options) });
}

function federationRequestOf(request: ApiRequest, action: api.FederationAction): FederationRequest {
  const isAboutOther = ['join', 'remove', 'switch'].includes(action);
  const other = isAboutOther ? datacenterOf(request, action) : '';
  return {
    action,
    datacenter: other,
    epoch: wholeOf(request, 'epoch'),
    without: request.text('without') || 'nobody',
  };
}

function datacenterOf(request: ApiRequest, action: string): string {
  const name = request.text('name').trim().toLowerCase();
  if (name !== '') return name;
  throw new HttpError(400, `Missing ?name= of the datacenter to ${action}`);
}

function wholeOf(request: ApiRequest, name: string): number {
  const number = request.text(name) || '0';
  if (!/^\d{1,15}$/.test(number)) {
    throw new HttpError(400, `${name} must be a number, got "${number}"`);
  }
  return Number(number);
}
