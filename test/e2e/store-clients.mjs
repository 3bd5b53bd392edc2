// Copies, clients and scripts beside the members that hold a store's disks:
//   npm run e2e -- store-clients [--only deployment|scripts]
// Ends with 1 when a vote leaves the disks, or an answered write is lost or runs twice.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { eventually, ownCheckout } from '../support/processes/agent-process.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { startBalancer } from './store/balancer.mjs';
import { countingTasks } from './store/counting-tasks.mjs';
import { log, withMembers } from './store/members.mjs';
import { testScripts } from './store/scripts.mjs';

const LIBRARY = new URL('../../packages/cluster/dist/index.js', import.meta.url);
const { connectStore } = await import(LIBRARY.href);

const COPY = { role: 'copy' };
const COPY_PORTS = Array.from({ length: 10 }, (_, at) => 7970 + at);
/** A leader gives the vote of a missing member to a spare one well within this time. */
const REPLACEMENT_MS = 40_000;
const STEP_MS_MAX = 180_000;

const CASES = { deployment: testDeployment, scripts: testScripts };
const { only } = parseArgs({ options: { only: { type: 'string' } }, strict: false }).values;
const names = Object.keys(CASES).filter((name) => name === (only ?? name));
assert(names.length > 0, `--only must be one of ${Object.keys(CASES).join(', ')}`);

const idsOf = async (members) =>
  (await Promise.all(members.map((member) => member.run('status')))).map(({ id }) => id).sort();

async function expectVotes(members, diskIds) {
  for (const member of members)
    assert.deepEqual(await member.run('voterIds'), diskIds, `the votes at ${member.name}`);
}

/** Starts the voters, and gives their ids once each has its vote. */
async function found(voters) {
  await Promise.all(voters.map((voter) => voter.start()));
  const diskIds = await idsOf(voters);
  await eventually('all disks vote', () => expectVotes(voters, diskIds));
  return diskIds;
}

function checkRuns(notes, runs) {
  for (const [id, count] of Object.entries(runs)) assert.equal(count, 1, `the runs of ${id}`);
  for (const { id, answer, failure, writer } of notes)
    if (failure === undefined) assert.deepEqual([answer, runs[id]], [1, 1], `${id} of ${writer}`);
}

async function testDeployment(voters, { addMember, secret }) {
  const notes = [];
  const copies = COPY_PORTS.map((port) => addMember(port));
  for (const copy of copies) copy.onNote = (note) => notes.push({ writer: copy.name, ...note });
  const startCopy = async (copy) => {
    await copy.start(ownCheckout, COPY);
    await copy.run('startCounting', 500);
  };
  // The handshakes of thirteen processes at once would overload a small machine.
  const startCopies = async () => {
    for (const copy of copies) await startCopy(copy);
  };
  const [diskIds] = await Promise.all([found(voters), startCopies()]);
  const balancer = await startBalancer([...voters, ...copies.slice(0, 2)].map(({ port }) => port));
  const store = connectStore({ name: 'store', peers: balancer.address, secret });
  const client = countingTasks(store, (note) => notes.push({ writer: 'client', ...note }));
  const ofClient = () => notes.filter(({ writer }) => writer === 'client');
  client.startCounting(20);
  log('three voters, ten copies and a client write');

  let replacedCount = 0;
  async function replaceCopy() {
    const number = replacedCount++;
    const copy = copies[number % copies.length];
    await (number % 3 === 0 ? copy.kill() : copy.close());
    await startCopy(copy);
    await expectVotes([copy], diskIds);
    balancer.cut();
  }

  /** Replaces copies until a step has ended, and the client has got answers after it. */
  async function besideReplacements(step) {
    let isDone = false;
    const replace = async () => {
      while (!isDone) await replaceCopy();
    };
    const run = async () => {
      await step();
      const count = ofClient().length;
      await eventually(
        'the client writes',
        () => assert(ofClient().length > count + 20),
        STEP_MS_MAX,
      );
      isDone = true;
    };
    await Promise.all([run(), replace()]);
    await expectVotes([...voters, ...copies], diskIds);
  }

  for (const voter of voters)
    await besideReplacements(() => voter.close().then(() => voter.start()));
  log('each voter was replaced');
  await besideReplacements(async () => {
    await voters[0].kill();
    await sleep(REPLACEMENT_MS);
    await expectVotes(voters.slice(1), diskIds);
    await voters[0].start();
  });
  log(`no copy has got the vote of a member that was missing for ${REPLACEMENT_MS / 1_000} s`);
  for (const end of ['close', 'kill']) {
    await Promise.all([...voters, ...copies].map((member) => member[end]()));
    await Promise.all([startCopies(), ...voters.map((voter) => voter.start())]);
    await besideReplacements(() => undefined);
    log(`all are back after a ${end}`);
  }
  while (replacedCount < copies.length) await replaceCopy();

  await Promise.all([client.stopCounting(), ...copies.map((copy) => copy.run('stopCounting'))]);
  assert.deepEqual(
    notes.filter(({ failure }) => failure !== undefined),
    [],
  );
  checkRuns(notes, await client.runs());
  for (const member of [...voters, ...copies]) checkRuns(notes, await member.run('runs'));
  assert.deepEqual(await idsOf(voters), diskIds);
  for (const { logText } of [...voters, ...copies]) assert.doesNotMatch(logText, /differs/);
  await store.close();
  balancer.close();
  log(
    `${replacedCount} copies were replaced, and each of ${notes.length} answered writes ran once`,
  );
  log(
    `the client made ${ofClient().length} of them, over ${balancer.connectionCount()} connections`,
  );
}

if (isInOwnNetwork()) {
  ip('link set lo up');
  for (const name of names) await withMembers(CASES[name]);
}
