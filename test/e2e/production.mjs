// Tries every route, command, round trip and runbook in a federation that is closed and full:
//   npm run e2e -- production [--only reads,writes,round-trips,regions,runbooks] [--keep]
//     [--shared-files] [--clients-from COMMIT]
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { eventually } from '../support/processes/agent-process.mjs';
import { builtRelease } from '../support/processes/build-release.mjs';
import { Fleet } from '../support/processes/closed-federation.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { accessCases } from './production/access.mjs';
import { commandCases } from './production/commands.mjs';
import { Coverage } from './production/coverage.mjs';
import { fill } from './production/data.mjs';
import { machineCases } from './production/machines.mjs';
import { dnsCases, readCases } from './production/reads.mjs';
import { regionCases } from './production/regions.mjs';
import { copyCases, rotationCases } from './production/round-trips.mjs';
import { runbookCases } from './production/runbooks.mjs';
import { writeCases } from './production/writes.mjs';

/** The parts of the test. They run in this order, and the runbooks destroy datacenters. */
const PARTS = {
  reads: [readCases, dnsCases, commandCases],
  writes: [accessCases, writeCases, machineCases],
  'round-trips': [copyCases, rotationCases],
  regions: [regionCases],
  runbooks: [runbookCases],
};

const text = { type: 'string' };
const flag = { type: 'boolean' };
const options = { only: text, 'clients-from': text, 'shared-files': flag, keep: flag };
const { values } = parseArgs({ options, strict: false });
const counts = { passed: 0, failed: 0 };

/** Runs a case. A failure is printed and counted. @returns whether the case has passed. */
async function check(title, run) {
  const startedAtMs = performance.now();
  try {
    await run();
    counts.passed += 1;
    const seconds = (performance.now() - startedAtMs) / 1000;
    if (seconds >= 2) console.log(`ok  ${title} (${seconds.toFixed(0)} s)`);
    return true;
  } catch (error) {
    counts.failed += 1;
    const place =
      error.stack
        ?.split('\n')
        .filter((line) => /^ +at .*production\//.test(line))
        .slice(0, 3) ?? [];
    console.log([`FAILED  ${title}`, error.message.slice(0, 2500), ...place].join('\n'));
    return false;
  }
}

/** Starts two datacenters as the security guide says, and links them by an area alone. */
async function startFederation(fleet) {
  const isShared = values['shared-files'] === true;
  await fleet.secure(isShared ? [] : ['dc1', 'dc2', 'dc3', 'dc4', 'dc5']);
  const dc1 = fleet.datacenter(1, { serverCount: 3 });
  const dc2 = fleet.datacenter(2);
  await Promise.all([dc1.startServers(), dc2.startServers()]);
  await eventually('dc1 has tokens', () => dc1.server.get('acl/token/self'));
  // The command must come before the leader founds the federation by itself, after 10 s.
  await dc1.server.konsul('datacenter federate -primary=dc1 -yes');
  await dc1.clientAgent.start();
  fleet.coverage.noteCommand(['agent']);
  await eventually('the client of dc1 is served', () => dc1.client.get('acl/token/self'));
  await dc1.client.konsul('datacenter federate -primary=dc1 -yes');
  const waiting = await dc2.server.run('explain');
  assert.match(waiting.stdout, /dc2 has no tokens yet/);
  await dc2.linkWith(dc1);
  await dc2.server.konsul('datacenter federate -primary=dc1 -yes');
  await eventually('dc2 has tokens', () => dc2.server.get('acl/token/self'));
  await dc2.clientAgent.start();
  await eventually('the client of dc2 is served', () => dc2.client.get('acl/token/self'));
}

async function main(clientCheckout) {
  const { only, keep } = values;
  const parts = only?.split(',') ?? Object.keys(PARTS);
  assert.ok(
    parts.every((part) => part in PARTS),
    `--only takes ${Object.keys(PARTS)}`,
  );
  ip('link set lo up');
  const fleet = new Fleet(
    await mkdtemp(join(tmpdir(), 'konsul-production-')),
    await Coverage.load(),
    clientCheckout,
  );
  try {
    if (
      !(await check('two closed datacenters federate over an area', () => startFederation(fleet)))
    )
      return;
    // The cases of regions write their own data.
    if (only !== 'regions' && !(await check('the datacenters are filled', () => fill(fleet))))
      return;
    for (const cases of parts.flatMap((part) => PARTS[part])) {
      await check(cases.name, () => cases(fleet, check));
    }
    await check('no agent has ended by itself', () =>
      assert.deepEqual(
        fleet.agents.filter(({ hasFailed }) => hasFailed).map(({ name }) => name),
        [],
      ),
    );
    await check('every answer is as the OpenAPI document says', () => {
      for (const line of fleet.read('requests.txt').split('\n').slice(0, -1)) {
        const { request, ...answer } = JSON.parse(line);
        fleet.coverage.noteAnswer(request, answer);
      }
      console.log(`${fleet.coverage.answerCount} answers were validated`);
      assert.equal([...fleet.coverage.problems].join('\n'), '');
    });
    if (only !== undefined || fleet.hasSharedFiles) return;
    await check('every route and every command has a case', () => {
      assert.deepEqual(fleet.coverage.missing, []);
    });
  } finally {
    await fleet.stop();
    if (keep || counts.failed > 0) console.log(`The logs and files are in ${fleet.directory}`);
    else await rm(fleet.directory, { recursive: true });
  }
}

// A release is built before the test enters its own network, because the build installs packages.
const clientsFrom = values['clients-from'];
const clientCheckout = clientsFrom && (await builtRelease(clientsFrom, console.log));
if (isInOwnNetwork()) {
  await main(clientCheckout);
  console.log(`production: ${counts.passed} cases hold, ${counts.failed} do not`);
  process.exit(counts.failed === 0 ? 0 : 1);
}
