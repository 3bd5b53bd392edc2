import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { seededRng } from '@konsul/runtime';
import { defaultSettings } from '../../src/config/defaults.js';
import { kvGet } from '../../src/features/data/kv/endpoints.js';
import type { AgentRouteContext } from '../../src/features/operations/agent/local-agent.js';
import { RecentEvents } from '../../src/features/operations/events/recent-events.js';
import type { AclRight } from '../../src/kit/access-rules.js';
import { ApiRequest } from '../../src/kit/http/api-request.js';
import type { RouteHandler } from '../../src/kit/http/route.js';
import { openAuthorizer } from '../../src/request/authorizer.js';

/** A query that records which parameters are read. */
class WatchedQuery extends URLSearchParams {
  readonly names: Set<string> = new Set();

  override get(name: string): string | null {
    this.names.add(name);
    return super.get(name);
  }

  override getAll(name: string): string[] {
    this.names.add(name);
    return super.getAll(name);
  }

  override has(name: string): boolean {
    this.names.add(name);
    return super.has(name);
  }
}

/**
 * A context for calling handlers: its cluster answers reads and refuses writes, and its machine has no
 * services.
 */
export function probeContext(): AgentRouteContext {
  const refuse = (): Promise<never> => Promise.reject(new Error('the probe changes nothing'));
  const pair = { key: 'x', value: new Uint8Array(), flags: 0n, createIndex: 1, modifyIndex: 1 };
  const nothing = new Proxy({}, { get: () => () => new Map() });
  return {
    requester: {
      // Answer a key read with a pair, because some handlers read certain parameters only if there
      // is something to show.
      read: (endpoint: unknown) => Promise.resolve({ value: endpoint === kvGet ? pair : [{}] }),
      write: refuse,
      serve: refuse,
    },
    config: {
      ...defaultSettings,
      nodeName: 'x',
      discoveryMaxStaleMs: 1,
      // Enable access control. Otherwise one route would answer that access control is off before
      // it reads its parameters.
      acl: { ...defaultSettings.acl, isEnabled: true },
    },
    clock: { nowMs: () => 0, wallMs: () => 0, schedule: timeIsUp },
    rng: seededRng(1),
    local: {
      services: nothing,
      control: nothing,
      events: new RecentEvents(),
      authorizer: openAuthorizer,
    },
  } as unknown as AgentRouteContext;
}

/**
 * A fake `schedule` that fires every timer at once, so that no handler waits for a change that will
 * never come.
 */
function timeIsUp(_: number, callback: () => void): () => void {
  setImmediate(callback);
  return () => undefined;
}

/**
 * Finds every query parameter that a handler reads. Some are only read if another one is given, so
 * the handler is called again with each parameter that was found.
 */
export async function parametersOf(
  handler: RouteHandler,
  rights: readonly AclRight[] = [],
): Promise<ReadonlySet<string>> {
  const found = new Set<string>();
  const queries = [''];
  for (const query of queries) {
    for (const name of await namesReadWith(handler, { query, rights })) {
      if (found.has(name)) continue;
      found.add(name);
      queries.push(`${name}=1`);
    }
  }
  return found;
}

async function namesReadWith(
  handler: RouteHandler,
  { query: text, rights }: { readonly query: string; readonly rights: readonly AclRight[] },
): Promise<ReadonlySet<string>> {
  const query = new WatchedQuery(text);
  const body = Readable.from([Buffer.from('{"Name":"x"}')]);
  const message = Object.assign(body, { headers: {}, method: 'GET' }) as unknown as IncomingMessage;
  const parameters = { '*': 'x', id: 'x' };
  const { signal } = new AbortController();
  const caller = {
    defaultToken: '',
    callerAddress: '127.0.0.1',
    authorizer: openAuthorizer,
    rights,
  };
  const request = new ApiRequest({ message, query, parameters, signal, ...caller });
  try {
    await handler(request);
  } catch {
    // Ignore the failure: only the parameters that the handler read before it are needed.
  }
  return query.names;
}
