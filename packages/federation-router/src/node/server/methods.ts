import { type CallContext, type MethodHandler, methodError } from '@konsul/rpc';
import { labelEvent, wantsLabels } from '@konsul/runtime/internal';
import { REACH_METHOD } from '../reach.js';
import { LAST_RESORT_PREFIX, mapOf, servingMethods } from '../serving-methods.js';
import { RELAY_PREFIX, RELAYED_PREFIX, unwrap, wrapError } from './envelope.js';
import type { Links } from './links.js';
import type { ServerParts } from './parts.js';
import { decodeNames, encodeNames, TARGETS_METHOD } from './relay-targets.js';
import type { Routes } from './routes.js';
import { LINK_METHOD } from './stay-joined.js';

/** A hub waits at most this long for its own hubs. */
const FURTHER_HUBS_MS_MAX = 5_000;

/** The program's methods and those of links and relays, behind the checks of the caller. */
export function serverMethods(
  { options, host }: ServerParts,
  links: Links,
  routes: Routes,
): ReadonlyMap<string, MethodHandler> {
  const { datacenter: own, methods, serving, exempt = [], refusesUnlinked = true } = options;
  const given = 'get' in methods ? methods : mapOf(methods);
  const handlers = serving ? servingMethods(given, serving, [REACH_METHOD, ...exempt]) : given;

  function checkLinked({ peer: { datacenter } }: CallContext): void {
    if (!refusesUnlinked || datacenter === own || links.areas.has(datacenter)) return;
    const cure = `give the caller the datacenter "${own}" or a linked one, or start the server with refusesUnlinked: false`;
    refuse('NOT_LINKED', `${noLinkText(own, datacenter)}; ${cure}`);
  }

  /** Only a hub may speak for another datacenter. */
  function open({ peer: { datacenter }, metadata }: CallContext): ReturnType<typeof unwrap> {
    if (!links.areas.has(datacenter)) refuseUnlinked(own, datacenter);
    const envelope = unwrap(metadata);
    if (envelope.passed.length > 0 && !routes.isHub(datacenter)) {
      refuse(
        'RELAY_DENIED',
        `"${own}" takes no relayed calls from "${datacenter}", which is not among its hubs`,
      );
    }
    if (envelope.passed.includes(own))
      refuse('RELAY_DENIED', `the call has passed "${own}" before`);
    return envelope;
  }

  async function relay(method: string, call: CallContext, body: Uint8Array): Promise<Uint8Array> {
    const { to, passed, isRepeatable, isUnordered, metadata } = open(call);
    const from = call.peer.datacenter;
    if (to === own || !routes.mayRelay(from, to)) {
      refuse('RELAY_DENIED', `"${own}" does not relay calls from "${from}" to "${to}"`);
    }
    if (wantsLabels())
      labelEvent(host.clock, { text: `relays ${method} from ${passed[0] ?? from} to ${to}`, body });
    const { deadlineMs, cancellation: signal, reportProgress: onProgress } = call;
    // The caller's time limit ends the call by its signal, whether or not progress extends it.
    const transfer = { onProgress, isExtendedByProgress: true, isUnordered };
    const next = {
      datacenter: to,
      method,
      body,
      metadata,
      isRepeatable,
      deadlineMs,
      signal,
      transfer,
    };
    return await routes
      .send(next, [...passed, from])
      .catch((error: unknown) => Promise.reject(wrapError(error)));
  }

  function relayed(method: string): MethodHandler | undefined {
    const handler = handlers.get(method);
    if (handler === undefined) return undefined;
    return (call, body) => {
      const {
        passed: [origin = call.peer.datacenter],
        metadata,
      } = open(call);
      return handler(Object.assign(call, { origin, method, metadata }), body);
    };
  }

  function direct(handler: MethodHandler | undefined): MethodHandler | undefined {
    if (handler === undefined) return undefined;
    return (call, body) => {
      checkLinked(call);
      return handler(Object.assign(call, { origin: call.peer.datacenter }), body);
    };
  }

  function find(name: string): MethodHandler | undefined {
    const { reach } = routes;
    if (name === LINK_METHOD) return ({ peer }) => links.stateOf(peer);
    if (name === TARGETS_METHOD) {
      return (call, body) =>
        links.areas.has(call.peer.datacenter)
          ? answerTargets(own, routes, call, body)
          : refuseUnlinked(own, call.peer.datacenter);
    }
    if (name === REACH_METHOD && reach !== undefined) {
      return ({ peer }, body) =>
        links.areas.has(peer.datacenter)
          ? reach.answer(peer, body)
          : refuseUnlinked(own, peer.datacenter);
    }
    const bare = name.startsWith(LAST_RESORT_PREFIX) ? name.slice(LAST_RESORT_PREFIX.length) : name;
    if (bare.startsWith(RELAYED_PREFIX)) return relayed(name.replace(RELAYED_PREFIX, ''));
    if (!bare.startsWith(RELAY_PREFIX)) return direct(handlers.get(name));
    // Relaying needs no leader, so `serving` does not apply.
    return (call, body) => relay(bare.slice(RELAY_PREFIX.length), call, body);
  }

  return Object.assign(new Map<string, MethodHandler>(), { get: find });
}

async function answerTargets(
  own: string,
  routes: Routes,
  call: CallContext,
  body: Uint8Array,
): Promise<Uint8Array> {
  const from = call.peer.datacenter;
  // A silent hub further on must leave time for this answer.
  const halfMs = Math.ceil(call.deadlineMs / 2) || FURTHER_HUBS_MS_MAX;
  const limits = { deadlineMs: Math.min(halfMs, FURTHER_HUBS_MS_MAX), signal: call.cancellation };
  const further = await Promise.all(routes.askHubs(limits, [from, ...decodeNames(body)]));
  const known = new Set([...routes.datacenters(), ...further.flat()]);
  return encodeNames(
    [...known].filter((to) => to !== own && to !== from && routes.mayRelay(from, to)),
  );
}

function refuseUnlinked(own: string, datacenter: string): never {
  refuse('NOT_LINKED', noLinkText(own, datacenter));
}

function noLinkText(own: string, datacenter: string): string {
  const caller = datacenter === '' ? 'a caller without a proven datacenter' : `"${datacenter}"`;
  return `"${own}" has no link with ${caller}`;
}

function refuse(code: string, message: string): never {
  throw methodError(code, message, { isNotRun: true });
}
