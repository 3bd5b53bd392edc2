import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import session from 'express-session';
import Keyv from 'keyv';
import { afterAll, expect, test } from 'vitest';
import { connectStore, silentLogger } from '../../src/index.js';
import { keyvStore } from '../../src/keyv/index.js';
import { startMember } from '../../src/member/start-cluster.js';
import { rateLimitStore } from '../../src/rate-limit/index.js';
import { sessionStore } from '../../src/session/index.js';
import { HOUR_MS, serve } from './private-store.js';

const directory = mkdtempSync(join(tmpdir(), 'adapters-'));
const common = { name: 'shop', secret: 'a'.repeat(32), logger: silentLogger };
const cluster = await startMember({ host: '127.0.0.1', port: 0, ...common }, { isPrivate: true });
await cluster.openStore({ directory, expect: 1 });
const peers = `127.0.0.1:${cluster.members()[0].port}`;
const clients = [0, 1].map(() => connectStore({ peers, ...common }));
afterAll(async () => {
  await Promise.all(clients.map((client) => client.close()));
  await cluster.close();
  rmSync(directory, { recursive: true });
});

test('two clients share the sessions of express-session, and renew them', async () => {
  const adapters = clients.map((client) => sessionStore(client, { Store: session.Store }));
  const options = { secret: 'secret', resave: false, saveUninitialized: false };
  const [here, there] = await Promise.all(
    adapters.map((store) => {
      const app = express().use(session({ store, cookie: { maxAge: HOUR_MS }, ...options }));
      app.get('/login', (req, res) => res.json(Object.assign(req.session, { user: 'ann' }).user));
      app.get('/me', (req, res) => res.json(req.session.user ?? null));
      app.get('/longer', (req, res) => {
        req.session.cookie.maxAge = 3 * HOUR_MS;
        res.json(null);
      });
      app.get('/logout', (req, res) => req.session.destroy(() => res.json(null)));
      return serve(app);
    }),
  );
  const login = await here('/login');
  await login.json();
  const headers = { cookie: login.headers.get('set-cookie').split(';')[0] };
  const ask = async (server, path) => (await server(path, { headers })).json();
  expect(await ask(there, '/me')).toBe('ann');

  await ask(there, '/longer');
  const sessions = clients[0].map('sessions');
  const [[id]] = await sessions.list();
  await expect.poll(() => sessions.ttl(id)).toBeGreaterThan(2 * HOUR_MS);

  await ask(there, '/logout');
  expect(await ask(here, '/me')).toBeNull();
});

test('two clients share a cache of Keyv', async () => {
  const [here, there] = clients.map(
    (client) => new Keyv({ store: keyvStore(client, { bytesMax: 2 ** 20 }), ttl: HOUR_MS }),
  );
  await Promise.all([here.set('tea', { price: 3 }), here.set('milk', 1)]);
  expect(await there.get(['tea', 'rum', 'milk'])).toEqual([{ price: 3 }, undefined, 1]);
  expect([await there.delete('tea'), await here.has('tea')]).toEqual([true, false]);
  await there.clear();
  expect(await here.get('milk')).toBeUndefined();
});

test('two clients share an exact rate limit', async () => {
  const servers = await Promise.all(
    clients.map((client) => {
      const limit = rateLimit({
        store: rateLimitStore(client, { name: 'limits' }),
        windowMs: HOUR_MS,
        limit: 5,
      });
      return serve(express().get('/', limit, (_, res) => res.end()));
    }),
  );
  const answers = await Promise.all(Array.from({ length: 8 }, (_, at) => servers[at % 2]('/')));
  const statuses = answers.map(({ status }) => status).sort();
  expect(statuses).toEqual([200, 200, 200, 200, 200, 429, 429, 429]);
});
