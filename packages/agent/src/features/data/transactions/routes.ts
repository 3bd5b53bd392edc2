import type * as api from '@konsul/client/api';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, inField, json, jsonList } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { orNull } from '../../../kit/http/or-null.js';
import { freshnessHeaders, readMetadata } from '../../../kit/http/read-metadata.js';
import { consistencyOf } from '../../../kit/http/read-options.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import type { ReadAnswer } from '../../../request/requester.js';
import { fromByteString } from '../../../store/byte-string.js';
import type { RouteContext } from '../../route-context.js';
import { checkView, nodeView } from '../catalog/node-views.js';
import { nodeServiceView } from '../catalog/service-view.js';
import { LOCALITY_NOTICE } from '../catalog/unused-input.js';
import { refuseLongKey } from '../kv/key-length.js';
import { kvPairView } from '../kv/view.js';
import { operationsOfBody, type TxnBody } from './body.js';
import { txnApply, txnRead } from './endpoints.js';
import type { TxnItem } from './messages.js';
import { isRead } from './run.js';

const OPERATION_COUNT_MAX = 128;
const CREATING_VERBS: ReadonlySet<string> = new Set(['set', 'cas', 'lock']);

/** Routes for transactions. */
export function transactionRoutes(context: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/txn',
      summary:
        'Runs up to 128 operations on keys, nodes, services, checks and sessions: either all of them take effect, or none.',
      methods: { PUT: (request) => runTransaction(context, request) },
    },
  ];
}

/**
 * Runs a transaction. If no operation writes, it is handled like any other read, although its
 * method is PUT.
 */
async function runTransaction(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/txn'>> {
  const { requester } = context;
  const operations = await operationsOf(context, request);
  if (!operations.every(isRead)) {
    // The leader fills in its own datacenter.
    const transaction = { operations, datacenter: '' };
    const value = await requester.write(txnApply, transaction, request.options);
    return await answer({ value });
  }
  const freshness = consistencyOf(request);
  const options = { ...request.options, ...freshness, inParts: true };
  const read = await requester.read(txnRead, { operations }, options);
  const response = await answer(read, readMetadata(read, request));
  return { ...response, headers: freshnessHeaders(read) };
}

/** The answer to a transaction. After a failure it contains only errors. */
async function answer(
  { value, rest }: Pick<ReadAnswer<readonly TxnItem[]>, 'value' | 'rest'>,
  metadata: Partial<api.ReadMetadata> = {},
): Promise<ApiResponse<api.TxnResponse>> {
  const errors = txnErrorsView(value);
  if (errors.length > 0) {
    for await (const part of rest ?? []) errors.push(...txnErrorsView(part));
    return { ...json({ Results: null, Errors: errors, ...metadata }), status: 409 };
  }
  const results = jsonList(value, txnResultView, rest);
  return inField(results, { name: 'Results', behind: { Errors: null, ...metadata } });
}

async function operationsOf(
  { config, requester }: RouteContext,
  request: ApiRequest,
): Promise<TxnBody['operations']> {
  const { kvMaxValueBytes, txnMaxRequestBytes } = config.limits;
  const body = await request.bytes({
    bytesMax: Math.max(txnMaxRequestBytes, kvMaxValueBytes),
    advice: 'See txn_max_req_len in the limits of the configuration.',
  });
  const { operations, hasLocality } = request.notingUnknown((unknown) =>
    operationsOfBody(body, request.datacenter || config.datacenter, unknown),
  );
  if (hasLocality) request.noteNoEffect(LOCALITY_NOTICE);
  if (operations.length > OPERATION_COUNT_MAX) {
    const counts = `${operations.length} > ${OPERATION_COUNT_MAX}`;
    throw new HttpError(413, `Transaction contains too many operations (${counts})`);
  }
  for (const { kv } of operations) {
    if (kv === undefined || kv.value.length <= kvMaxValueBytes) continue;
    const key = JSON.stringify(fromByteString(kv.key));
    const sizes = `${kv.value.length} > ${kvMaxValueBytes} bytes`;
    throw new HttpError(413, `Value for key ${key} is too large (${sizes})`);
  }
  for (const { kv, verb } of operations) {
    if (kv !== undefined && CREATING_VERBS.has(verb))
      await refuseLongKey(kv.key, requester, request);
  }
  return operations;
}

const AS_REGISTERED = { isTranslated: false };

/** The errors of a transaction as JSON; empty if it succeeded. */
export function txnErrorsView(items: readonly TxnItem[]): api.TxnError[] {
  return items.flatMap(({ error }) =>
    error === undefined ? [] : [{ OpIndex: error.operationIndex, What: error.what }],
  );
}

/** A record that a transaction found or wrote, as JSON. */
export function txnResultView({ kv, node, service, check }: TxnItem): api.TxnResult {
  if (kv !== undefined) return { KV: kvPairView(kv) };
  if (node !== undefined) return { Node: nodeView(node, AS_REGISTERED) };
  if (service !== undefined) return { Service: nodeServiceView(service, AS_REGISTERED) };
  if (check === undefined) return {};
  const { serviceTags } = check;
  // Consul writes empty `ServiceTags` as null in a transaction's answer, unlike in its other
  // answers about checks.
  return { Check: { ...checkView(check), ServiceTags: orNull(serviceTags) } };
}
