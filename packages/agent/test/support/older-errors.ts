import { methodError } from '@konsul/rpc';
import { fromRpcError } from '../../src/request/remote-failure.js';
import type { RequestError, RequestErrorCode } from '../../src/request/request-error.js';

/** The error of a request that an agent of an older release has refused: it sends no reason. */
export function errorOfOlderAgent(code: RequestErrorCode, text: string): RequestError {
  return fromRpcError(methodError(code, text));
}
