// Copies of a job in three datacenters share one global lock, while the primary is killed, cut off and
// switched:
//   npm run e2e -- global-lock [--rounds 10] [--servers 3] [--keep]
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import {
  endProgram,
  eventually,
  ownCheckout,
  startCommand,
} from '../support/processes/agent-process.mjs';
import { Fleet } from '../support/processes/closed-federation.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { cutOff, startVoters, wholePrimary } from './federation/voting-datacenters.mjs';

/** Longer than a term can last without renewals, so that every fault shows its effect. */
const FAULT_MS = 12_000;
const GAP_MS_MAX = 20_000;
const RULES = `key "global/cron" { policy = "write" }\nsession_prefix "" { policy = "write" }`;
/** Its lines begin with the machine's monotonic time, which all processes share. */
const JOB = `
import { once } from 'node:events';
import { createClient } from '@konsul/client';
const say = (line) => console.log(Number(process.hrtime.bigint()) / 1e6, line);
const konsul = createClient();
process.once('SIGTERM', () => konsul.close());
await konsul.lead('global/cron', async ({ signal, fencingToken }) => {
  say('begins ' + fencingToken);
  await once(signal, 'abort');
  say('ends ' + fencingToken);
});
`;

const nowMs = () => Number(process.hrtime.bigint()) / 1e6;
const seconds = (durationMs) => `${(durationMs / 1000).toFixed(1)} s`;

/** Starts a copy of the job at an agent. */
function startCopy(fleet, { name, agent, token }) {
  const cwd = join(fleet.directory, `job-${name}`);
  mkdirSync(cwd);
  symlinkSync(join(ownCheckout, 'node_modules'), join(cwd, 'node_modules'));
  writeFileSync(join(cwd, 'job.mjs'), JOB);
  const env = {
    KONSUL_HTTP_ADDR: `https://${agent.host}:8501`,
    // A copy, because the fleet rewrites its file at each reconnect.
    KONSUL_CACERT: fleet.write(`job-${name}.pem`, fleet.read('roots.pem')),
    KONSUL_HTTP_TOKEN: token,
  };
  const logPath = `${cwd}.log`;
  return { logPath, child: startCommand([process.execPath, 'job.mjs'], logPath, { cwd, env }) };
}

function termsOf({ dc, logPath }) {
  const log = readFileSync(logPath, 'utf8');
  return [...log.matchAll(/^([\d.]+) begins (\d+)$/gm)].map(([, atMs, token]) => {
    const [, endMs = Infinity] = new RegExp(`^([\\d.]+) ends ${token}$`, 'm').exec(log) ?? [];
    return { dc, token: Number(token), atMs: Number(atMs), endMs: Number(endMs) };
  });
}

/** Checks all terms so far. @returns them in their order, each with the time without a leader before it. */
function checkedTerms(copies) {
  for (const { dc, child } of copies) {
    assert.equal(child.exitCode ?? child.signalCode, null, `the copy in ${dc.name} has ended`);
  }
  const terms = copies.flatMap(termsOf).sort((one, other) => one.atMs - other.atMs);
  return terms.map((term, at) => {
    const { token = 0, endMs = term.atMs } = terms[at - 1] ?? {};
    assert.ok(Number.isSafeInteger(term.token), `token ${term.token} is no safe integer`);
    assert.ok(token < term.token, `token ${term.token} follows ${token}`);
    assert.ok(endMs <= term.atMs, `term ${term.token} began during ${token}`);
    return { ...term, gapMs: term.atMs - endMs };
  });
}

/** On a busy machine an election can get in the way of a switch, so it is repeated. */
function switchTo(next) {
  return eventually(`${next.name} is the primary`, async () => {
    const { State } = await next.client.get('operator/federation');
    if (State !== 'open') await next.client.konsul(`datacenter switch -yes ${next.name}`);
  });
}

/** Each fault gets the primary, the others and the leader's datacenter. It returns a function that ends it. */
const FAULTS = {
  async killed(primary) {
    await Promise.all(primary.servers.map((server) => server.stop('SIGKILL')));
    return () => primary.startServers();
  },
  'cut off': (primary, others) => cutOff(primary, others),
  async switched(_primary, others) {
    await switchTo(others[0]);
    return () => undefined;
  },
  async 'switched while the leader is cut off'(primary, others, leader) {
    const next = others.find((dc) => dc !== leader);
    const mend = cutOff(leader, [primary, next]);
    await switchTo(next);
    return mend;
  },
};

/** The faults in their order, each with whether the leading copy is in the primary. */
const ROUNDS = [
  ['killed', true],
  ['cut off', true],
  ['switched', true],
  ['killed', false],
  ['cut off', false],
  ['switched while the leader is cut off', false],
];

async function play(fleet, { roundCount, serverCount }) {
  const datacenters = await startVoters(fleet, { serverCount });
  const [dc1] = datacenters;
  await dc1.server.ok('PUT acl/policy', { Name: 'cron', Rules: RULES });
  const { SecretID } = await dc1.server.ok('PUT acl/token', { Policies: [{ Name: 'cron' }] });
  for (const dc of datacenters) {
    await eventually(`${dc.name} has the token`, () =>
      dc.client.withToken(SecretID).get('acl/token/self'),
    );
  }
  const copies = datacenters.map((dc) => {
    return { dc, ...startCopy(fleet, { name: dc.name, agent: dc.clientAgent, token: SecretID }) };
  });
  const leading = async () => {
    const isOpen = ({ endMs }) => endMs === Infinity;
    await eventually('a copy leads', () => assert.ok(copies.flatMap(termsOf).some(isOpen)));
    return checkedTerms(copies).at(-1);
  };

  for (let round = 0; round < roundCount; round += 1) {
    const [title, isAtPrimary] = ROUNDS[round % ROUNDS.length];
    await wholePrimary(datacenters);
    const before = await leading();
    await switchTo(datacenters.find((dc) => (dc === before.dc) === isAtPrimary));
    const { primary } = await wholePrimary(datacenters);
    const others = datacenters.filter((dc) => dc !== primary);
    const beganAtMs = nowMs();
    const mend = await FAULTS[title](primary, others, before.dc);
    await delay(FAULT_MS);
    // The fault lasts until another copy leads, which shows that none waits for its end.
    const after = await leading();
    await mend();
    const outcome =
      after.token === before.token
        ? 'its term goes on'
        : `${after.dc.name} leads ${seconds(after.atMs - beganAtMs)} after the fault, and ${seconds(after.gapMs)} after the last term`;
    console.log(`${round + 1}: ${primary.name} ${title}, ${before.dc.name} led; ${outcome}`);
  }

  await wholePrimary(datacenters);
  await leading();
  const terms = checkedTerms(copies);
  for (const { dc, child } of copies) assert.equal(await endProgram(child), 0, dc.name);
  for (const dc of datacenters) {
    const token = await dc.client.konsul('lock global/report', 'echo $KONSUL_FENCING_TOKEN');
    assert.ok(Number(token) > terms.at(-1).token, `konsul lock in ${dc.name} got ${token}`);
  }
  const longestMs = Math.max(...terms.map(({ gapMs }) => gapMs));
  console.log(
    `global-lock: ${terms.length} terms without overlap and with rising tokens; at most ${seconds(longestMs)} without a leader`,
  );
  assert.ok(longestMs <= GAP_MS_MAX, 'too slow');
}

if (isInOwnNetwork()) {
  ip('link set lo up');
  const options = { rounds: { type: 'string' }, servers: { type: 'string' } };
  const { values } = parseArgs({ options, strict: false });
  const fleet = new Fleet(await mkdtemp(join(tmpdir(), 'konsul-global-lock-')), {
    noteAnswer() {},
    noteCommand() {},
  });
  try {
    await play(fleet, {
      roundCount: Number(values.rounds ?? 10),
      serverCount: Number(values.servers ?? 3),
    });
  } catch (error) {
    console.log(`FAILED  ${error.stack}`);
    process.exitCode = 1;
  }
  await fleet.stop();
  if (values.keep || process.exitCode) console.log(`The logs and files are in ${fleet.directory}`);
  else await rm(fleet.directory, { recursive: true });
  // The copies of a failed run are still running.
  process.exit();
}
