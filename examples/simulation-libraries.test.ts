// biome-ignore-all lint/nursery/noJsRestrictedProperties: the simulated Math.random is under test

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { applyFaultPlan, generateFaultPlan, World } from '@konsul/simulation';
import express from 'express';
import { expect, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';

const seeds = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 2) }, (_, at) => at + 1);

/** Sends each posted message to all WebSockets. */
function serve(): void {
  const app = express().use(express.json());
  const sockets = new WebSocketServer({ server: app.listen(80) });
  sockets.on('connection', (socket) => socket.on('error', () => socket.terminate()));
  app.post('/', (request, response) => {
    for (const socket of sockets.clients) socket.send(`${request.body.id} at ${Date.now()}`);
    response.json({ luck: Math.random() });
  });
}

async function post(note: (text: string) => void): Promise<void> {
  const headers = { 'content-type': 'application/json' };
  while (await sleep(500 + Math.random() * 500, true)) {
    const body = JSON.stringify({ id: randomUUID() });
    await fetch('http://server/', {
      method: 'POST',
      headers,
      body,
      signal: AbortSignal.timeout(800),
    })
      .then(async (response) => note(`${[...response.headers]} ${await response.text()}`))
      .catch((error) => note(String(error)));
  }
}

function subscribe(note: (text: string) => void): void {
  const socket = new WebSocket('ws://server/');
  const silence = setTimeout(() => socket.terminate(), 2000);
  socket.on('error', (error) => note(error.message));
  socket.on('close', () => setTimeout(subscribe, 300, note));
  socket.on('message', (message) => {
    silence.refresh();
    socket.send('thanks');
    note(`heard ${message}`);
  });
}

async function simulate(seed: number): Promise<string> {
  const world = new World({ seed, interceptsNodeApis: true });
  try {
    world.addNode('server', serve);
    world.addNode('writer', ({ trace }) => post(trace));
    world.addNode('reader', ({ trace }) => subscribe(trace));
    const plan = generateFaultPlan(world.rng('plan'), {
      nodes: world.nodeNames(),
      durationMs: 6000,
    });
    await world.runAsync(applyFaultPlan(world, plan));
    const hears = (): boolean => String(world.trace.lines(1)).includes('reader: heard');
    expect(await world.runUntilAsync(hears, 20_000)).toBe(true);
    return world.traceHash();
  } finally {
    await world.close();
  }
}

test.each(seeds)(
  'Express and ws recover from faults, and seed %i repeats its trace',
  async (seed) => {
    expect(await simulate(seed)).toBe(await simulate(seed));
  },
);
