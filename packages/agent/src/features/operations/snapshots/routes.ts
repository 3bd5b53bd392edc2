import type { ApiRequest } from '../../../kit/http/api-request.js';
import { done, json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import { isMalformed } from '../../../store/codec.js';
import { hasTrailer } from '../../../store/snapshot-contents.js';
import { decidedDatacenter } from '../../global/federation/decided-datacenter.js';
import type { RouteContext } from '../../route-context.js';
import { ArchiveError, type Image, openImage, packImage } from './archive.js';
import {
  type RestorePiece,
  type RestoreResult,
  snapshotCheck,
  snapshotImport,
  snapshotPlan,
  snapshotRestore,
  snapshotRestoreIsolated,
  snapshotSave,
} from './endpoints.js';
import { importBatchCodec } from './import/batch.js';
import { restorePieces } from './restore-pieces.js';
import { restorePlanView } from './restore-plan.js';

/** Maximum size of an archive that is accepted. */
const ARCHIVE_BYTES_MAX = 1024 * 1024 * 1024;

/** Maximum size of one batch of an import. It has room for the largest value of a key. */
const BATCH_BYTES_MAX = 16 * 1024 * 1024;

/** Routes for backups of everything that is replicated. */
export function snapshotRoutes(context: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/snapshot',
      summary:
        'GET returns the replicated state of the datacenter as an archive; PUT replaces the state by such an archive. The leader first saves the present state, and the headers `X-Konsul-Saved-Server` and `X-Konsul-Saved-File` name that file, percent-encoded.',
      methods: {
        GET: (request) => save(context, request),
        PUT: (request) => restore(context, request),
      },
      rights: { PUT: ['acl:write'] },
    },
    {
      path: '/v1/snapshot/isolated',
      summary:
        'Replaces the state by an archive, and cuts the cluster off from all other datacenters permanently.',
      methods: { PUT: (request) => restoreIsolated(context, request) },
      rights: { PUT: ['acl:write'] },
    },
    {
      path: '/v1/snapshot/check',
      summary: 'Checks whether the caller may restore a snapshot. Changes nothing.',
      methods: { GET: (request) => check(context, request) },
    },
    {
      path: '/v1/snapshot/plan',
      summary: 'Computes the effects that the restore of an archive would have. Changes nothing.',
      methods: { PUT: (request) => plan(context, request) },
      rights: { PUT: ['acl:write'] },
    },
    {
      path: '/v1/snapshot/import',
      summary: 'Stores one batch of the rows that `konsul snapshot import` has converted.',
      methods: { PUT: (request) => importBatch(context, request) },
      rights: { PUT: ['acl:write'] },
    },
  ];
}

async function save(
  { requester, clock, offload }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/snapshot'>> {
  const pieces = await requester.serve(snapshotSave, {}, request.serveOptions);
  const last = pieces.at(-1);
  // The archive's hashes are computed here, so they would vouch for an incomplete state, too.
  if (last === undefined || !hasTrailer(last.bytes)) {
    throw new HttpError(500, 'the server sent a state that is cut off');
  }
  const { datacenter, clusterId, index, term } = last;
  const madeAt = new Date(clock.wallMs()).toISOString();
  const state = pieces.map(({ bytes }) => bytes);
  const origin = { datacenter, clusterId, index, term, madeAt };
  return {
    type: 'bytes',
    bytes: await offload(() => packImage({ origin, state })),
    contentType: 'application/x-gzip',
    headers: { 'X-Consul-Index': String(index) },
  };
}

async function restore(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/snapshot'>> {
  if (request.isOn('isolated')) {
    throw new HttpError(
      400,
      'an isolated restore is PUT /v1/snapshot/isolated; nothing was restored',
    );
  }
  const choices = { isForced: request.isOn('force'), isRecovery: request.isOn('recover') };
  let result: RestoreResult | undefined;
  for (const piece of await piecesOf(context, request)) {
    const sent = { ...choices, ...piece };
    result = await context.requester.serve(snapshotRestore, sent, request.options);
  }
  return done(savedHeaders(result));
}

async function restoreIsolated(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/snapshot/isolated'>> {
  const isRecovery = request.isOn('recover');
  let result: RestoreResult | undefined;
  for (const piece of await piecesOf(context, request)) {
    const sent = { isRecovery, ...piece };
    result = await context.requester.serve(snapshotRestoreIsolated, sent, request.options);
  }
  return done(savedHeaders(result));
}

/** Headers, because Consul's answer has no body. A server without a file has failed to save one. */
function savedHeaders(result: RestoreResult | undefined): Record<string, string> {
  return {
    ...(result?.server ? { 'X-Konsul-Saved-Server': encodeURI(result.server) } : {}),
    ...(result?.file ? { 'X-Konsul-Saved-File': encodeURI(result.file) } : {}),
  };
}

async function plan(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/snapshot/plan'>> {
  const isIsolated = request.isOn('isolated');
  for (const piece of await piecesOf(context, request)) {
    const [found] = await context.requester.serve(
      snapshotPlan,
      { isIsolated, ...piece },
      request.options,
    );
    if (found !== undefined) return json(restorePlanView(found));
  }
  throw new HttpError(500, 'the leader has sent no plan; try again');
}

/** Reads the archive of a request, and cuts its state into the parts that go to the leader. */
async function piecesOf(
  context: RouteContext,
  request: ApiRequest,
): Promise<Iterable<RestorePiece>> {
  const { rng, clock } = context;
  await requireRight(context, request);
  const archive = await request.bytes({
    bytesMax: ARCHIVE_BYTES_MAX,
    advice: 'Larger states are restored from the files of a server.',
  });
  const { origin, state } = await openOrRefuse(context, archive);
  const index = Number.isSafeInteger(origin.index) ? Math.max(0, origin.index) : 0;
  const id = [0, 1, 2, 3].map(() => rng.uint32().toString(16)).join('');
  return restorePieces({ id, index, clusterId: origin.clusterId, state }, clock);
}

async function importBatch(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/snapshot/import'>> {
  await requireRight(context, request);
  const advice = 'A value of this size cannot be imported.';
  const batch = importBatchCodec.decode(await request.bytes({ bytesMax: BATCH_BYTES_MAX, advice }));
  if (isMalformed(batch)) throw new HttpError(400, `this is not a batch of rows: ${batch.reason}`);
  const { remarks } = await context.requester.write(snapshotImport, batch, request.options);
  return json(
    remarks.map(({ position, isLeftOut, text }) => ({
      Position: position,
      LeftOut: isLeftOut,
      Text: text,
    })),
  );
}

/**
 * Checks the caller's right before the body is read, although the servers check it again. Otherwise
 * an unauthorised caller could make this agent buffer a gigabyte.
 */
async function requireRight(context: RouteContext, request: ApiRequest): Promise<void> {
  const askServers = (): Promise<unknown> =>
    context.requester.serve(snapshotCheck, {}, request.options);
  const isElsewhere = (await decidedDatacenter(context, request)) !== context.config.datacenter;
  if (isElsewhere) return void (await askServers());
  try {
    await request.demand({ resource: 'acl', name: '', access: 'write' });
  } catch (refusal) {
    // Only the servers know the token that may restore a datacenter which has no tokens yet.
    await askServers().catch(() => Promise.reject(refusal));
  }
}

/**
 * Checks the caller's right. @throws if the caller may not restore a snapshot in the datacenter
 * that the request names.
 */
async function check(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/snapshot/check'>> {
  await decidedDatacenter(context, request);
  await context.requester.serve(snapshotCheck, {}, request.options);
  return done();
}

async function openOrRefuse({ offload }: RouteContext, archive: Uint8Array): Promise<Image> {
  try {
    return await offload(() => openImage(archive));
  } catch (error) {
    if (error instanceof ArchiveError) throw new HttpError(500, error.message);
    throw error;
  }
}
