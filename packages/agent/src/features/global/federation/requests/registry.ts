import type { GlobalEndpoint } from '../../../../request/global-rule.js';
import { isMalformed } from '../../../../store/codec.js';
import { uniqueMap } from '../../../../store/unique-map.js';
import * as aclUpkeep from '../../../access/acl/own-writes.js';
import * as acl from '../../../access/acl/write-endpoints.js';
import * as logins from '../../../access/auth-methods/token-writes.js';
import { kvApply } from '../../../data/kv/endpoints.js';
import { queryApply } from '../../../data/queries/endpoints.js';
import { txnApply } from '../../../data/transactions/endpoints.js';
import { historyUndo } from '../../../governance/global-history/endpoints.js';
import * as roots from '../../../mesh/authority/own-writes.js';
import { configApply, configDelete } from '../../../mesh/config-entries/endpoints.js';
import { firstEntryWrite } from '../../../mesh/config-entries/own-writes.js';
import { intentionApply, intentionEdit } from '../../../mesh/intentions/endpoints.js';
import type { GlobalRequest } from './messages.js';

/**
 * Every endpoint whose requests the primary executes. Log entries contain their names, so never
 * rename or remove one.
 */
export const globalEndpoints: ReadonlyMap<string, GlobalEndpoint> = uniqueMap(
  [
    ...[acl, aclUpkeep, logins, roots].flatMap((writes) => Object.values<GlobalEndpoint>(writes)),
    configApply,
    configDelete,
    firstEntryWrite,
    historyUndo,
    intentionApply,
    intentionEdit,
    kvApply,
    queryApply,
    txnApply,
  ],
  ({ name }) => name,
);

/** A decoded request with its endpoint. */
export interface ReadRequest {
  readonly endpoint: GlobalEndpoint;
  readonly request: unknown;
}

/** Decodes a request. Returns undefined if it is malformed, or this release lacks its endpoint. */
export function readRequest(sent: GlobalRequest): ReadRequest | undefined {
  const endpoint = globalEndpoints.get(sent.endpoint);
  const request = endpoint?.request.decode(sent.request);
  return endpoint === undefined || isMalformed(request) ? undefined : { endpoint, request };
}
