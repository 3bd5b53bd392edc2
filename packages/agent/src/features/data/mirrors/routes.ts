import type * as api from '@konsul/client/api';
import { randomUuid } from '@konsul/runtime/internal';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, done, json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import {
  converted,
  flag,
  type JsonReader,
  optional,
  type ReadersOf,
  record,
  text,
  whole,
} from '../../../kit/http/json-decode.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import { commandError } from '../../../request/command-error.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { fromByteString, toByteString } from '../../../store/byte-string.js';
import type { RouteContext } from '../../route-context.js';
import { mirrorMissing } from './commands.js';
import { asFolder, DEFAULT_BYTES_MAX } from './definition.js';
import {
  type CopyReport,
  type MirrorReport,
  mirrorAccept,
  mirrorAdopt,
  mirrorCreate,
  mirrorDelete,
  mirrorList,
  mirrorUpdate,
  type SourceCheck,
} from './endpoints.js';

const folder = converted(text, (given) => toByteString(asFolder(given)));
const secret = converted(text, (given) => given.trim());
const quota: JsonReader<number> = converted(whole, (bytes) => {
  if (bytes >= 0) return bytes;
  throw new HttpError(400, `MaxBytes must be a number of bytes above 0, got ${bytes}`);
});

const createBody = record({
  From: converted(text, (given) => given.trim().toLowerCase()),
  Prefix: folder,
  To: folder,
  Token: secret,
  MaxBytes: quota,
  Adopt: flag,
} satisfies ReadersOf<api.MirrorDefinition>);

const updateBody = record({
  Token: optional(secret),
  MaxBytes: quota,
} satisfies ReadersOf<api.MirrorChange>);

export function mirrorRoutes({ requester, rng }: RouteContext): readonly TypedRoute[] {
  const serve = <Request, Response>(
    endpoint: ServerEndpoint<Request, Response>,
    asked: Request,
    { options }: ApiRequest,
  ): Promise<Response> => requester.serve(endpoint, asked, options);
  const remove = async (request: ApiRequest, datacenter: string): Promise<ApiResponse<never>> => {
    const isDeletingKeys = request.isOn('delete-keys');
    await serve(mirrorDelete, { id: request.parameter('id'), datacenter, isDeletingKeys }, request);
    return done();
  };
  return [
    {
      path: '/v1/mirror',
      summary:
        'GET lists the mirrors, with the state and age of each copy. POST creates one, after it has checked its token at the sources.',
      methods: {
        GET: async (request) => json((await serve(mirrorList, {}, request)).map(mirrorView)),
        async POST(request) {
          const { From: from, Prefix: prefix, To: to, ...rest } = await request.json(createBody);
          const id = randomUuid(rng);
          const limits = { token: rest.Token, bytesMax: rest.MaxBytes || DEFAULT_BYTES_MAX };
          const endpoint = rest.Adopt ? mirrorAdopt : mirrorCreate;
          const checks = await serve(endpoint, { id, from, prefix, to, ...limits }, request);
          return json(checkedView(id, checks));
        },
      },
    },
    {
      path: '/v1/mirror/:id',
      summary:
        'GET reads a mirror. PUT changes its token or quota. DELETE ends it; its keys stay, as ordinary ones. Each change also needs `key:write` on the destination.',
      methods: {
        async GET(request) {
          const id = request.parameter('id');
          const mirror = (await serve(mirrorList, {}, request)).find((one) => one.id === id);
          if (mirror === undefined) throw commandError(mirrorMissing(id));
          return json(mirrorView(mirror));
        },
        async PUT(request) {
          const { Token: token, MaxBytes: bytesMax } = await request.json(updateBody);
          const id = request.parameter('id');
          const change = { id, token: token ?? '', isTokenGiven: token !== undefined, bytesMax };
          return json(checkedView(id, await serve(mirrorUpdate, change, request)));
        },
        DELETE: (request) => remove(request, ''),
      },
    },
    {
      path: '/v1/mirror/:id/copy/:source',
      summary: 'Ends the copy of one source, such as a datacenter that was removed.',
      methods: { DELETE: (request) => remove(request, sourceOf(request)) },
    },
    {
      path: '/v1/mirror/:id/accept/:source',
      summary:
        'Lets a copy that is `replaced` or `differs` follow its source, which deletes or changes its keys.',
      methods: {
        async PUT(request) {
          const copy = { id: request.parameter('id'), datacenter: sourceOf(request) };
          await serve(mirrorAccept, copy, request);
          return done();
        },
      },
    },
  ];
}

/** An empty name would stand for all copies of the mirror. */
function sourceOf(request: ApiRequest): string {
  const source = request.parameter('source');
  if (source === '') throw new HttpError(400, 'Missing the datacenter whose copy is meant');
  return source;
}

function checkedView(id: string, checks: readonly SourceCheck[]): api.CheckedMirror {
  return {
    ID: id,
    Sources: checks.map(({ datacenter, result, reason, keyCount }) => ({
      Datacenter: datacenter,
      Result: result,
      Reason: reason,
      Keys: keyCount,
    })),
  };
}

function mirrorView(mirror: MirrorReport): api.Mirror {
  return {
    ID: mirror.id,
    From: mirror.from,
    Prefix: fromByteString(mirror.prefix),
    To: fromByteString(mirror.to),
    HasToken: mirror.hasToken,
    MaxBytes: mirror.bytesMax,
    Adopt: mirror.isAdopting,
    Copies: mirror.copies.map(copyView),
  };
}

function copyView(copy: CopyReport): api.MirrorCopy {
  const { confirmedAtWallMs, ageMs } = copy;
  return {
    Datacenter: copy.datacenter,
    To: fromByteString(copy.key),
    State: copy.state,
    Reason: copy.reason,
    Partial: copy.isPartial,
    ...(copy.isFromBackup && { FromBackup: true }),
    Keys: copy.keyCount,
    ...(confirmedAtWallMs > 0 &&
      ({
        ConfirmedAt: new Date(confirmedAtWallMs).toISOString(),
        AgeMs: ageMs,
      } satisfies Partial<api.MirrorCopy>)),
  };
}
