// A follower's database, and then the leader's, is changed from outside while commands go on.
// Each must be found and replaced, although its process is killed in the middle of the repair.
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { EventEmitter, on, once } from 'node:events';
import { mkdtempSync, openSync, readdirSync, rmSync, watch } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ip, isInOwnNetwork } from '../../test-support/processes/separate-network.mjs';
import { step } from '../peers/peer-test.mjs';
import { newSecret } from './deployment.mjs';
import { openSqlite } from './open-sqlite.mjs';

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

  async start() {
    const log = openSync(`${this.directory}.log`, 'a');
    const PEERS = PORTS.map((port) => `127.0.0.1:${port}`).join();
    const child = fork(new URL('sqlite-program.mjs', import.meta.url), {
      env: { DATA: this.directory, PORT: this.port, PEERS, SECRET },
      stdio: ['ignore', log, log, 'ipc'],
    });
    child.on('message', (message) => this.emit(message.event, message));
    child.on('exit', () => assert(child.killed, `member ${this.port} has ended by itself`));
    this.#child = child;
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
    const database = openSqlite(join(directory, file));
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
    const hash = createHash('sha256');
    for (let id = 1; id <= ROW_COUNT; id += 1) hash.update(`${id}:${bodyOf(id)}`);
    const checksum = hash.digest('hex');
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
  await Promise.all(members.map((member) => member.kill()));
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
