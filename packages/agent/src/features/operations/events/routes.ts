import type * as api from '@konsul/client/api';
import { randomUuid } from '@konsul/runtime/internal';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { parseWait } from '../../../kit/http/read-options.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import { waitForChange } from '../../../kit/http/wait-for-change.js';
import type { AclDemand } from '../../../request/access-rule.js';
import type { RouteContext } from '../../route-context.js';
import { eventFire } from './endpoints.js';
import type { RecentEvents } from './recent-events.js';
import { EVENT_VERSION, eventIndex, eventProblem, type UserEvent } from './user-event.js';

/** The context of these routes. */
export type EventContext = RouteContext<{ readonly events: RecentEvents }>;

/**
 * The maximum size of an event's payload in an HTTP request. It is far above gossip's size limit,
 * so that an oversized event normally fails with gossip's error, which states the real limit.
 */
const PAYLOAD_LIMIT = {
  bytesMax: 65_536,
  advice: 'Gossip carries some hundred bytes; put the rest into the key-value store.',
};

/**
 * Routes that send events to this datacenter or another one, and list the events that this agent
 * received.
 */
export function eventRoutes(context: EventContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/event/fire/*',
      summary: 'Sends an event to all agents of a datacenter; the body is its payload.',
      methods: { PUT: (request) => fire(context, request) },
    },
    {
      path: '/v1/event/list',
      summary: 'The last 256 events that were addressed to this agent, oldest first.',
      rights: { GET: ['event:read'] },
      methods: { GET: (request) => list(context, request) },
    },
  ];
}

async function fire(
  { requester, rng }: EventContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/event/fire/*name'>> {
  const event: UserEvent = {
    id: randomUuid(rng),
    name: request.requiredTail('Missing name'),
    payload: await request.bytes(PAYLOAD_LIMIT),
    nodeFilter: request.text('node'),
    serviceFilter: request.text('service'),
    tagFilter: request.text('tag'),
    version: EVENT_VERSION,
    time: 0,
  };
  const problem = eventProblem(event);
  if (problem !== undefined) throw new HttpError(500, problem);
  await requester.serve(eventFire, event, request.options);
  return json(eventView(event));
}

/**
 * Lists events. A blocking query waits until the last event differs from the one that the caller
 * has seen.
 */
async function list(
  context: EventContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/event/list'>> {
  const { events } = context.local;
  const name = request.text('name');
  const known = indexOf(request.text('index'));
  // Refuse an invalid `wait` even if the request does not block, as every read does.
  parseWait(request.text('wait'), context.config);
  if (known !== 0n) {
    const may = await request.permissions();
    await waitForChange(context, request, {
      isSo: () => lastIndexOf(events.list(name).filter((event) => may(toSee(event)))) !== known,
      onChange: (listener) => events.onAdded(listener),
    });
  }
  const found = await request.visible(events.list(name), toSee);
  return json(found.map(eventView), { 'X-Consul-Index': String(lastIndexOf(found)) });
}

function toSee({ name }: UserEvent): AclDemand {
  return { resource: 'event', name, access: 'read' };
}

function lastIndexOf(events: readonly UserEvent[]): bigint {
  const last = events.at(-1);
  // The index of an empty list is 1, since no client can block on index 0.
  return last === undefined ? 1n : eventIndex(last.id);
}

/** Reads an event index, which uses all 64 bits, unlike the index of the state. */
function indexOf(text: string): bigint {
  if (text === '') return 0n;
  if (!/^\d{1,20}$/.test(text)) throw new HttpError(400, 'Invalid index');
  return BigInt(text);
}

function eventView(event: UserEvent): api.UserEvent {
  const { payload } = event;
  return {
    ID: event.id,
    Name: event.name,
    Payload: payload.length === 0 ? null : Buffer.from(payload).toString('base64'),
    NodeFilter: event.nodeFilter,
    ServiceFilter: event.serviceFilter,
    TagFilter: event.tagFilter,
    Version: event.version,
    LTime: event.time,
  };
}
