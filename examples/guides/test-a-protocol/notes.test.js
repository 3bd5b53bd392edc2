import { runWorld } from '@konsul/simulation';
import { expect, test } from 'vitest';

async function keepsNote(world) {
  world.addProgram('server', 'notes.js', { files: { 'db.json': '{ "notes": [] }' } });
  world.addNode('client', () => {});
  const call = (options) => world.runIn('client', () => fetch('http://server:8080/notes', options));
  await world.runForAsync(100);
  const saved = await world.complete(call({ method: 'POST', body: 'buy milk' }));
  expect(saved.status).toBe(201);

  world.crash('server', { type: 'power' });
  world.restart('server');
  await world.runForAsync(10_000);
  const notes = await world.complete(call().then((response) => response.json()));
  expect(notes).toEqual(['buy milk']);
}

test('an acknowledged note survives a power failure', { timeout: 120_000 }, async () => {
  const options = { interceptsNodeApis: true, pageFile: 'failure.html' };
  for (let seed = 1; seed <= 10; seed += 1) await runWorld({ ...options, seed }, keepsNote);
});
