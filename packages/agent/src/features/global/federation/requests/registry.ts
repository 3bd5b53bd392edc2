import { isMalformed } from '../../../../store/codec.js';
import { defineHook, type HasHooks, type Hook } from '../../../../store/hooks.js';
import type { GlobalEndpoint } from '../../../global-rule.js';
import type { GlobalRequest } from './messages.js';

/** Holds the endpoints and own writes of all features whose requests the primary executes. */
export const globalEndpointsHook: Hook<ReadonlyMap<string, GlobalEndpoint>> =
  defineHook('globalEndpoints');

/** A decoded request with its endpoint. */
export interface ReadRequest {
  readonly endpoint: GlobalEndpoint;
  readonly request: unknown;
}

/** Decodes a request. Returns undefined if it is malformed, or this release lacks its endpoint. */
export function readRequest({ hooks }: HasHooks, sent: GlobalRequest): ReadRequest | undefined {
  const endpoint = hooks.only(globalEndpointsHook)?.get(sent.endpoint);
  const request = endpoint?.request.decode(sent.request);
  return endpoint === undefined || isMalformed(request) ? undefined : { endpoint, request };
}
