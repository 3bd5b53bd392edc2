import { expect, test, vi } from 'vitest';
import { RecordMaker } from '../features/data/catalog/local/record-maker.js';
import type { ConfiguredDefinitions } from './definitions.js';
import { checksWaitingFor } from './load-definitions.js';

test('a registration converts only the configured checks that wait for its service', () => {
  const names = Array.from({ length: 50 }, (_, number) => `web${number}`);
  const config = {
    services: names.map((name) => ({ name: `file-${name}` })),
    checks: names.map((name) => ({ id: `of-${name}`, serviceId: name, ttlMs: 1000 })),
    acl: { tokens: {} },
    ports: {},
  } as unknown as ConfiguredDefinitions;
  const maker = new RecordMaker({
    nodeName: 'n1',
    enableScriptChecks: false,
    enableLocalScriptChecks: false,
  });
  const [ofService, ofCheck] = [vi.spyOn(maker, 'ofService'), vi.spyOn(maker, 'ofCheck')];
  const waiting = checksWaitingFor('web7', config, maker);
  expect(waiting.map(({ check }) => check.checkId)).toEqual(['of-web7']);
  expect(ofService).not.toHaveBeenCalled();
  expect(ofCheck).toHaveBeenCalledOnce();
});
