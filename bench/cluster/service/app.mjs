// The Express service that all sides run. Only its adapters differ.
import { once } from 'node:events';
import { promisify } from 'node:util';
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import session from 'express-session';
import Keyv from 'keyv';
import { emit, serveCommands } from '../../../test/support/load/commands.mjs';
import { VALUE } from '../workload.mjs';
import { CALLER_COUNTS, pathOf, SECRET, sessionIdOf } from './callers.mjs';

const HOUR_MS = 3_600_000;
/** The store renews a session that was unused for a minute. */
const UNUSED_MS = 600_000;
const PAGE_COUNT = 1_000;
const FILL_COUNT = 250;

const callerOf = (request) => request.headers['x-caller'];

function sessionSteps(store) {
  const cookie = { maxAge: HOUR_MS };
  return [
    session({ store, secret: SECRET, cookie, resave: false, saveUninitialized: false }),
    (request, response, next) =>
      request.session.user === callerOf(request) ? next() : response.sendStatus(401),
  ];
}

function cacheStep(cache) {
  return async (request, response, next) => {
    const page = await cache.get(`page:${callerOf(request) % PAGE_COUNT}`);
    return page?.text === VALUE ? next() : response.sendStatus(404);
  };
}

/** No caller reaches the limit, since a refused request would skip the other adapters. */
function limitStep(store) {
  return rateLimit({ windowMs: 60_000, limit: 1e7, keyGenerator: callerOf, store });
}

async function fill(count, write) {
  for (let from = 0; from < count; from += FILL_COUNT)
    await Promise.all(
      Array.from({ length: Math.min(FILL_COUNT, count - from) }, (_, at) => write(from + at)),
    );
}

/** With any other cookie than that of express-session, the first request would change the session. */
function signIn(sessions, { caller, renews }) {
  const expires = new Date(Date.now() + HOUR_MS - (renews ? UNUSED_MS : 0));
  const cookie = Object.assign(new session.Cookie(), { expires, originalMaxAge: HOUR_MS });
  return promisify(sessions.set).call(sessions, sessionIdOf(caller), { cookie, user: `${caller}` });
}

/** Takes the stores of express-session and of Keyv, and `limits`, which makes that of a limiter. */
export async function serve({ sessions, pages, limits }) {
  const routers = new Map();
  const answer = (_, response) => response.json({ text: VALUE });
  const cache = new Keyv({ store: pages, ttl: 24 * HOUR_MS });
  for (const callerCount of CALLER_COUNTS) {
    const steps = {
      limit: [limitStep(limits(`limits-${callerCount}`, callerCount))],
      session: sessionSteps(sessions),
      cache: [cacheStep(cache)],
    };
    for (const [adapter, own] of Object.entries({ ...steps, all: Object.values(steps).flat() }))
      routers.set(pathOf({ adapter, callerCount }), express.Router().use(own, answer));
  }
  // Express tries routes one by one, which would slow the later rows.
  const server = express()
    .use((request, response, next) => routers.get(request.url)(request, response, next))
    .listen(0, '127.0.0.1');
  await once(server, 'listening');
  serveCommands({
    async fill({ callerCount }) {
      await fill(callerCount, (caller) => signIn(sessions, { caller, renews: false }));
      await fill(PAGE_COUNT, (page) => cache.set(`page:${page}`, { text: VALUE }));
      emit({ ev: 'fill' });
    },
    async signIn({ visits }) {
      await fill(visits.length, (at) => signIn(sessions, visits[at]));
      emit({ ev: 'signIn' });
    },
    async countUnrenewed({ visits }) {
      const get = promisify(sessions.get).bind(sessions);
      const found = await Promise.all(visits.map(({ caller }) => get(sessionIdOf(caller))));
      const limitMs = Date.now() + HOUR_MS - UNUSED_MS;
      const old = found.filter(({ cookie }) => Date.parse(cookie.expires) <= limitMs);
      emit({ ev: 'countUnrenewed', count: old.length });
    },
    async startProfiler() {
      const { keepProfilerRunning } = await import('../../../test/support/load/profiler.mjs');
      await keepProfilerRunning();
      emit({ ev: 'startProfiler' });
    },
    address: () => emit({ ev: 'address', address: server.address() }),
  });
  emit({ ev: 'up' });
}
