import { expect, test } from 'vitest';
import { PROCESS_TESTS } from '../suite/suite.js';
import { listFiles, matcherOf, readText } from '../support/checkout.js';

/** An address in recorded data. Several tests mention it, but none listens on it. */
const RECORDED = '127.0.8.1';

/** A loopback address besides 127.0.0.1, or the beginning of one in a template. */
const OTHER_ADDRESS = /\b127\.(?!0\.0\.1\b|0\.0\.0\/)\d+\.(\d+\.(\d|\$\{)|\$\{)/;

/** These tests have other loopback addresses only as data, and open no socket on them. */
const ONLY_AS_DATA = [
  'packages/agent/src/agent/load-agent-config.test.ts',
  'packages/agent/src/cli/agent-command.test.ts',
  'packages/agent/src/cli/commands/demo/demo-output.test.ts',
  'packages/agent/src/cli/commands/demo/places.test.ts',
  'packages/agent/src/cli/open-access.test.ts',
  'packages/agent/src/cli/program.test.ts',
  'packages/agent/src/cluster/server-rules.test.ts',
  'packages/agent/src/features/data/agentless/server/probes/target-rule.test.ts',
  'packages/agent/src/features/operations/explain/agent/dial-instances.test.ts',
  'packages/agent/src/machine/loopback-listeners.test.ts',
  'packages/agent/src/outgoing/proxy-rule.test.ts',
  'packages/agent/src/request/request-path.test.ts',
  'packages/agent/test/http/remote-scripts.test.ts',
  'packages/agent/test/http/rules.test.ts',
  'packages/agent/test/released-data.test.ts',
  'packages/agent/test/sim/explain-claims.test.ts',
  'packages/cluster/src/node/own-address.test.ts',
  'packages/runtime/src/node/direct-lookup.test.ts',
  'packages/serf/test/released-data.test.ts',
];

/**
 * The first lines of the tests in a file that would fail with only 127.0.0.1. An address before the
 * first test counts for all of them.
 */
function unguardedTests(text: string): string[] {
  const [head = '', ...tests] = `\n${text}`.split(/^ *(?=(?:test|it)[.(])/m);
  if (head.includes('beforeEach(needsMoreAddresses)')) return [];
  return tests
    .filter((body) => OTHER_ADDRESS.test(head + body) && !body.includes('needsMoreAddresses('))
    .map((body) => body.slice(0, body.indexOf('\n')));
}

test('a test that runs on a Mac uses only 127.0.0.1, or calls needsMoreAddresses', () => {
  const slow = PROCESS_TESTS.map(matcherOf);
  const unguarded = listFiles()
    .filter((path) => path.endsWith('.test.ts') && !slow.some((matcher) => matcher.test(path)))
    .map((path) => ({ path, tests: unguardedTests(readText(path)) }))
    .filter(({ tests }) => tests.length > 0);
  expect(unguarded.filter(({ path }) => !ONLY_AS_DATA.includes(path))).toEqual([]);
  expect(unguarded.map(({ path }) => path).sort()).toEqual(ONLY_AS_DATA);
});

test('the search finds an address in a test, in a template and before all tests', () => {
  const guarded = "test('a', (context) => {\n needsMoreAddresses(context); at('127.0.0.2'); });\n";
  const plain = "test('b', () => {\n at('127.0.0.1'); });\n";
  const found = ["test('b', () => {"];
  expect(unguardedTests(guarded + plain)).toEqual([]);
  expect(unguardedTests(guarded + plain.replace('0.0.1', '0.0.10'))).toEqual(found);
  expect(unguardedTests(guarded + plain.replace('0.0.1', `0.5.\${at}`))).toEqual(found);
  expect(unguardedTests(`const HOST = '127.0.5.1';\n${guarded}${plain}`)).toEqual(found);
});

test('the code that tests share, and the examples, use only 127.0.0.1', () => {
  const shared = /^(packages\/[^/]+\/test|test\/support|examples)\/.*(?<!\.test)\.(ts|m?js)$/;
  // Only the long tests and the benchmarks use `load/` and `processes/`.
  const apart = /\/fixtures\/|^test\/support\/(load|processes)\//;
  const files = listFiles().filter((path) => shared.test(path) && !apart.test(path));
  expect(files.filter((path) => OTHER_ADDRESS.test(readText(path))).sort()).toEqual([
    // It takes 127.0.0.1 on other systems than Linux.
    'examples/raft-kv/faults/main.mjs',
    // Only the tests of the group `processes` use it.
    'packages/agent/test/cluster/machines/fleet.ts',
    'test/support/more-addresses.ts',
  ]);
});

// An agent on an address of its own has the default ports, and test files run in parallel.
test('no two test files use the same address for agents', () => {
  const files = listFiles().filter((path) =>
    /^(packages\/agent\/test|test\/interop)\/.*\.test\.ts$/.test(path),
  );
  const holders = new Map<string, string[]>();
  for (const path of files) {
    const addresses = new Set(readText(path).match(/127\.0\.(?!0\.)\d+\.\d+/g));
    for (const address of addresses) {
      holders.set(address, [...(holders.get(address) ?? []), path]);
    }
  }
  holders.delete(RECORDED);
  expect([...holders].filter(([, paths]) => paths.length > 1)).toEqual([]);
  expect(holders.size).toBeGreaterThan(50);
});
