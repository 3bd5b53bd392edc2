// A follower's database, and then the leader's, is changed from outside while commands go on.
// Each must be found and replaced, although its process is killed in the middle of the repair.
// A backup under load then starts a new cluster with equal rows, and a cut one is refused.
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { EventEmitter, on, once } from 'node:events';
import { mkdtempSync, openSync, readdirSync, rmSync, statSync, truncateSync, watch } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as delay } from 'node:timers/promises';
import { ip, isInOwnNetwork } from '../../support/processes/separate-network.mjs';
import { step } from '../peers/peer-test.mjs';
import { newSecret } from './deployment.mjs';

const ROW_COUNT = Number(process.env.ROWS || 100_000);
const ROWS_PER_COMMAND = 200;
const PORTS = [7950, 7951, 7952];
const LOAD_PAUSE_MS = 50;
const SECRET = newSecret();

/** Each step may take two minutes, and ten more for each gigabyte. */
const inTime = () => ({ signal: AbortSignal.timeout(120_000 + 6 * ROW_COUNT) });

class Member extends EventEmitter {
  repairCount = 0;
  #child;

  constructor(folder, port) {
    super();
    this.port = port;
    this.directory = join(folder, `${port}`);
    this.on('repair', () => this.repairCount++);
  }

  spawn(restoreFrom = '') {
    const log = openSync(`${this.directory}.log`, 'a');
    const PEERS = PORTS.map((port) => `127.0.0.1:${port}`).join();
    const child = fork(new URL('sqlite-program.mjs', import.meta.url), {
      env: { DATA: this.directory, PORT: this.port, PEERS, SECRET, RESTORE_FROM: restoreFrom },
      stdio: ['ignore', log, log, 'ipc'],
    });
    child.on('message', (message) => this.emit(message.event, message));
    child.on('exit', () => assert(child.killed, `member ${this.port} has ended by itself`));
    this.#child = child;
  }

  async start(restoreFrom) {
    this.spawn(restoreFrom);
    await once(this, 'started', inTime());
    await this.ask('ready');
  }

  async kill() {
    this.#child.kill('SIGKILL');
    await once(this.#child, 'exit');
  }

  async ask(method, argument) {
    const event = randomUUID();
    this.#child.send({ event, method, argument });
    return (await once(this, event, inTime()))[0].result;
  }
}

async function leaderOf(members) {
  for (const { signal } = inTime(); ; await delay(100, undefined, { signal }))
    for (const member of members) if (await member.ask('isLeader')) return member;
}

/** Submits commands at `member` while `work` runs, and adds their numbers to `visits`. */
async function underLoad(member, visits, work) {
  let isDone = false;
  let longestMs = 0;
  async function load() {
    for (; !isDone; await delay(LOAD_PAUSE_MS)) {
      const startMs = performance.now();
      await member.ask('submit', { visit: visits.length });
      visits.push({ number: visits.length });
      longestMs = Math.max(longestMs, performance.now() - startMs);
    }
  }
  const working = work().finally(() => {
    isDone = true;
  });
  await Promise.all([working, load()]);
  console.log(`         the slowest command took ${Math.round(longestMs)} ms`);
}

/** A row that the audit reaches soon. Any other waits at most for a pass, which the last step measures. */
async function rowAhead(member) {
  const [{ next }] = await once(member, 'audit', inTime());
  const id = next?.table === 'documents' ? Number(next.after[0].slice(1)) - 900 : 0;
  return id > 0 ? id : ROW_COUNT - 900;
}

async function damageAndRepair(role, member) {
  const id = await rowAhead(member);
  const { directory } = member;
  const watcher = watch(directory);
  const changes = on(watcher, 'change', inTime());
  await step(`the changed row of the ${role} is found`, async () => {
    const file = readdirSync(directory).find((name) => /^state-\d+\.sqlite$/.test(name));
    const database = new DatabaseSync(join(directory, file));
    database.exec(`PRAGMA busy_timeout = 30000;
      UPDATE documents SET body = substr(body, 1, 9999) || '!' WHERE id = ${id}`);
    database.close();
    await once(member, 'differs', inTime());
  });
  await step('it keeps its copy aside, and is killed while it receives the new one', async () => {
    for await (const [, name] of changes) if (name.endsWith('.sqlite.partial')) break;
    await member.kill();
    watcher.close();
    assert(
      readdirSync(directory).some((name) => name.endsWith('.partial')),
      'the kill came too late; raise ROWS',
    );
  });
  await step('it starts again, and its first read gives the right row', async () => {
    await member.start();
    const [{ body }] = await member.ask('rows', `SELECT body FROM documents WHERE id = ${id}`);
    assert.equal(body, bodyOf(id));
  });
}

/** Waits until the audit has gone once around, from wherever it is. */
async function passAt(member) {
  const durations = [];
  const places = [];
  for await (const [{ next, durationMs }] of on(member, 'audit', inTime())) {
    const place = JSON.stringify(next ?? null);
    // The leader repeats a part while it waits for a voter.
    if (place === places.at(-1)) continue;
    if (places.includes(place)) break;
    places.push(place);
    durations.push(Math.round(durationMs));
  }
  durations.sort((a, b) => a - b);
  return `${durations.length} parts, median ${durations[durations.length >> 1]} ms, at most ${durations.at(-1)} ms`;
}

function bodyOf(id) {
  return ''.padEnd(10_000, `${id} `);
}

function rowsChecksum() {
  const hash = createHash('sha256');
  for (let id = 1; id <= ROW_COUNT; id += 1) hash.update(`${id}:${bodyOf(id)}`);
  return hash.digest('hex');
}

/** `visits` are all commands of the old cluster, and `dueCount` of them came before the backup. */
async function restore(members, file, { visits, dueCount }) {
  const emptyDirectories = () => {
    for (const { directory } of members) rmSync(directory, { recursive: true, force: true });
  };
  emptyDirectories();
  await step('the backup, at one member, starts a new cluster', () =>
    Promise.all(members.map((member, at) => member.start(at === 1 ? file : `${file}.absent`))),
  );
  await step('every new copy has the rows of the backup', async () => {
    const checksum = rowsChecksum();
    const sql = 'SELECT * FROM visits ORDER BY rowid';
    const { length } = await members[0].ask('rows', sql);
    assert(length >= dueCount, 'the backup lacks a command that was answered before it');
    for (const member of members) {
      assert.equal(await member.ask('checksum'), checksum);
      assert.deepEqual(await member.ask('rows', sql), visits.slice(0, length));
    }
    await members[2].ask('submit', { visit: length });
  });
  await Promise.all(members.map((member) => member.kill()));
  emptyDirectories();
  await step('a cut backup is refused', async () => {
    truncateSync(file, statSync(file).size - 1_000);
    members[0].spawn(file);
    const [{ message }] = await once(members[0], 'refused', inTime());
    assert.match(message, /it is cut off/);
    await members[0].kill();
  });
}

async function test(folder) {
  const members = PORTS.map((port) => new Member(folder, port));
  const otherThan = (member) => members.find((other) => other !== member);
  const visits = [];
  await step('three members start', () => Promise.all(members.map((member) => member.start())));
  await step(`they store ${ROW_COUNT} rows`, async () => {
    for (let first = 1; first <= ROW_COUNT; first += ROWS_PER_COMMAND) {
      await members[0].ask('submit', {
        first,
        last: Math.min(ROW_COUNT, first + ROWS_PER_COMMAND - 1),
      });
      await Promise.all(members.map((member) => member.ask('rows', 'SELECT 1')));
    }
  });
  const follower = otherThan(await leaderOf(members));
  await underLoad(otherThan(follower), visits, () => damageAndRepair('follower', follower));
  const leader = await leaderOf(members);
  await underLoad(otherThan(leader), visits, () => damageAndRepair('leader', leader));
  await step('every copy has the right rows, and each command once', async () => {
    const checksum = rowsChecksum();
    for (const member of members) {
      assert.equal(await member.ask('checksum'), checksum);
      assert.deepEqual(await member.ask('rows', 'SELECT * FROM visits ORDER BY rowid'), visits);
    }
    return `${visits.length} commands`;
  });
  await underLoad(leader, visits, async () => {
    await step('a whole pass', () => passAt(leader));
  });
  for (const member of members) {
    const damageCount = [follower, leader].filter((one) => one === member).length;
    assert(member.repairCount <= damageCount, `a sound copy of ${member.port} was replaced`);
  }
  const file = join(folder, 'backup');
  const dueCount = visits.length;
  await underLoad(leader, visits, () =>
    step('a follower takes a backup', async () => {
      const { bytes } = await otherThan(await leaderOf(members)).ask('backup', file);
      assert.equal(statSync(file).mode & 0o777, 0o600);
      return `${bytes} bytes`;
    }),
  );
  await Promise.all(members.map((member) => member.kill()));
  await restore(members, file, { visits, dueCount });
}

if (!(ROW_COUNT >= 1_000)) throw new Error('ROWS must be a number from 1000 up');
if (isInOwnNetwork()) {
  ip('link set lo up');
  const folder = mkdtempSync(join(tmpdir(), 'konsul-cluster-repair-'));
  process.once('exit', (code) => {
    console.log(code === 0 ? 'OK: repair' : `FAILED: repair. The logs are in ${folder}`);
  });
  await test(folder);
  rmSync(folder, { recursive: true, force: true });
}
