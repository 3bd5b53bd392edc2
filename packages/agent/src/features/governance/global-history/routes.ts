import type * as api from '@konsul/client/api';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json, text } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { indexParameter } from '../../../kit/http/index-parameter.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import { type ByteString, fromByteString } from '../../../store/byte-string.js';
import type { GlobalKind } from '../../global-kind.js';
import type { RouteContext } from '../../route-context.js';
import { historyGet, historyUndo } from './endpoints.js';
import { revisionView } from './views.js';

const UNKNOWN = 'No such global entry exists, and the history holds no change of it';
const CONFLICT = 'The entry was written meanwhile, so nothing was changed; read its history again';

/** The history of global entries. */
export function historyRoutes(
  context: RouteContext,
  kinds: readonly GlobalKind[],
): readonly TypedRoute[] {
  return [
    {
      path: '/v1/global/history/*',
      summary: 'The last revisions of a global entry, newest first, with their writers and times.',
      methods: {
        GET: (request) =>
          answerRead(context, request, {
            endpoint: historyGet,
            query: { entry: entryOf(request) },
            answer: (revisions, read) =>
              revisions.length === 0 && read !== undefined
                ? text(404, `${UNKNOWN}: ${JSON.stringify(fromByteString(entryOf(request)))}`)
                : json(revisions.map((revision) => revisionView(kinds, revision))),
          }),
      },
    },
    {
      path: '/v1/global/undo/*',
      summary:
        'Restores the previous revision of a global entry, or the revision `to`. Answers 409 if the entry was written meanwhile.',
      methods: { PUT: (request) => undo(context, request) },
    },
  ];
}

function entryOf({ tailBytes }: ApiRequest): ByteString {
  if (tailBytes !== '') return tailBytes;
  throw new HttpError(400, 'Missing the name of a global entry, such as global/motd');
}

async function undo(
  { requester }: RouteContext,
  request: ApiRequest,
): Promise<ApiResponse<api.GlobalUndoResult>> {
  const [to, expected] = ['to', 'cas'].map((name) =>
    request.query.has(name) ? indexParameter(request, name) : undefined,
  );
  const { options } = request;
  const outcome = await requester.serve(
    historyUndo,
    { entry: entryOf(request), to, expected },
    options,
  );
  if (!outcome.isDone) return text(409, CONFLICT);
  if (outcome.isPending) options.onPending?.();
  if (outcome.rolloutId !== '') options.onRollout?.(outcome.rolloutId);
  return json({
    Restored: outcome.restored,
    Changed: outcome.isChanged,
    ...(outcome.rolloutId === ''
      ? {}
      : ({ Rollout: outcome.rolloutId } satisfies Partial<api.GlobalUndoResult>)),
  });
}
