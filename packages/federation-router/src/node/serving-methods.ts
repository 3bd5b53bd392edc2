import { isRpcError, type MethodHandler, methodError, type RpcError } from '@konsul/rpc';
import type { ServingState } from '../core/serving.js';
import { refuseOption } from '../errors.js';

/** The method with which a router checks a server. */
export const PING_METHOD = 'ping';
/** Before a method's name, it asks a server to run the method although it cannot serve. */
export const LAST_RESORT_PREFIX = 'konsul.last-resort/';

const NOT_SERVING = 'NOT_SERVING';
const UNCERTAIN = 'SERVING_UNCERTAIN';

/** The error with which a server refuses a call, without running it, because it cannot serve. */
export function notServingError(): RpcError {
  return methodError(NOT_SERVING, 'this server cannot serve at present', { isNotRun: true });
}

/** Whether a call failed with a server's {@link notServingError}. */
export function isNotServingError(error: unknown): boolean {
  return isRpcError(error) && error.remote?.code === NOT_SERVING && !error.mayHaveRun;
}

/** The state of a server that has answered a ping with this error. */
export function servingStateIn(error: RpcError): ServingState {
  if (isNotServingError(error)) return 'not-serving';
  return error.remote?.code === UNCERTAIN ? 'uncertain' : 'serving';
}

/** Handlers by name, as `createRpcServer` takes them. */
type Methods = ReadonlyMap<string, MethodHandler> | readonly (readonly [string, MethodHandler])[];

/**
 * Makes the methods of a server tell routers whether the server can serve. While it cannot, calls
 * are refused before they run, and go to a server that can. If there is none, the router sends them
 * again, and they run here.
 *
 * @param state - is asked for each call and each ping, so it must be cheap.
 * @param exempt - the names of methods that are never refused, such as heartbeats.
 * @returns the `methods` for `createRpcServer`.
 */
export function servingMethods(
  methods: Methods,
  state: () => ServingState,
  exempt: readonly string[] = [],
): ReadonlyMap<string, MethodHandler> {
  const handlers = 'get' in methods ? methods : mapOf(methods);
  const find = (name: string): MethodHandler | undefined => {
    if (name.startsWith(LAST_RESORT_PREFIX)) {
      return handlers.get(name.slice(LAST_RESORT_PREFIX.length));
    }
    const handler = handlers.get(name);
    const isPing = name === PING_METHOD;
    if (exempt.includes(name) || (handler === undefined && !isPing)) return handler;
    // The state is read inside of a handler, so that its error fails only this call.
    return (context, body) => {
      const present = state();
      if (present === 'not-serving') throw notServingError();
      if (present === 'uncertain' && isPing) throw methodError(UNCERTAIN, 'no leader is known');
      return handler === undefined ? new Uint8Array(0) : handler(context, body);
    };
  };
  return Object.assign(new Map<string, MethodHandler>(), { get: find });
}

function mapOf(list: Extract<Methods, readonly unknown[]>): ReadonlyMap<string, MethodHandler> {
  const map = new Map<string, MethodHandler>();
  for (const [name, handler] of list) {
    if (map.has(name)) refuseOption(`methods has two handlers for "${name}"`);
    map.set(name, handler);
  }
  return map;
}
