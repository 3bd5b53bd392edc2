import { existsSync, readdirSync } from 'node:fs';
import { posix } from 'node:path';
import { expect, test } from 'vitest';
import { rootDirectory } from './checkout.js';
import { SLOW_TESTS } from './suite/slow-tests.js';

/** For each package, the files that run its main job from end to end. */
const MAIN_JOBS = {
  agent: ['test/main-jobs', 'test/http/catalog-health'],
  'area-transport': ['test/swim-over-area'],
  client: ['../agent/test/main-jobs', '../agent/test/client/test-agent'],
  cluster: ['test/main-promises', 'test/calls', 'test/backup', 'test/store/maps'],
  discovery: ['test/service-fetch'],
  'federation-router': ['src/node/federated-server'],
  mesh: ['test/service-sockets', 'test/http-permissions'],
  raft: ['test/node/raft-node'],
  replicator: ['test/node/replicator'],
  rpc: ['test/calls'],
  runtime: ['src/driver'],
  serf: ['test/node'],
  simulation: ['src/world'],
  swim: ['test/node'],
};

test('the main job of every package has a test that is not listed as slow', () => {
  const isPackage = (name: string) => existsSync(`${rootDirectory}packages/${name}/package.json`);
  expect(Object.keys(MAIN_JOBS)).toEqual(readdirSync(`${rootDirectory}packages`).filter(isPackage));
  const paths = Object.entries(MAIN_JOBS).flatMap(([name, files]) =>
    files.map((file) => posix.join('packages', name, `${file}.test.ts`)),
  );
  const isMissed = (path: string) => SLOW_TESTS.includes(path) || !existsSync(rootDirectory + path);
  expect(paths.filter(isMissed)).toEqual([]);
});

test('each slow test exists, since a file that was renamed would return to npm test', () => {
  expect(SLOW_TESTS.filter((path) => !existsSync(rootDirectory + path))).toEqual([]);
});
