// Tests the simulator's page of a run in Chromium. Run it after `npm run build`:
//   node test/interop/simulation-page.mjs [--pictures FOLDER]
import assert from 'node:assert/strict';
import { appendFileSync, existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { applyFaultPlan, parseAnyFaultPlan, runWorld, World, writePage } from '@konsul/simulation';
import { chromium } from 'playwright-core';
import { withDirectory } from '../support/load/paths.mjs';
import { step } from './peers/peer-test.mjs';

const CHROMIUM = process.env['CHROMIUM'] ?? '/usr/bin/chromium';
const { pictures } = parseArgs({ options: { pictures: { type: 'string' } } }).values;
const MARKUP = '</script><img src=x onerror="document.title=1"><!--';
const COUNTER = new URL('./simulation-counter.mjs', import.meta.url);
const SECRET = 'ab'.repeat(32);
const PLAN = `at 0ms for 200ms reset bank > shop
at 20ms for 30ms pause audit
at 150ms for 200ms crash audit power`;

function bank(charges) {
  return (node) => {
    createServer((_request, response) => {
      charges.push(1);
      node.trace(`stdout charged order 7, ${charges.length} in all`);
      response.end('paid');
    }).listen(80);
  };
}

/** Repeats a request whose response was lost, and so pays twice. */
async function shop(node) {
  const pay = () => fetch('http://bank/charges?token=secret', { method: 'POST' });
  await pay().catch((error) => {
    node.trace(`stderr ${error.cause.code}, trying again`);
    return pay();
  });
  node.trace(`stdout ${MARKUP}`);
}

async function writeDoubleCharge(pageFile) {
  const link = { latency: { type: 'uniform', minMs: 5, maxMs: 15 } };
  const options = { seed: 3, interceptsNodeApis: true, link, pageFile };
  const run = runWorld(options, async (world) => {
    const charges = [];
    world.addNode('bank', bank(charges));
    world.addNode('shop', shop);
    world.addNode('audit', () => undefined);
    applyFaultPlan(world, parseAnyFaultPlan(PLAN));
    await world.runAsync(400);
    assert.equal(charges.length, 1, `charged ${charges.length} times ${MARKUP}`);
  });
  await assert.rejects(run, /charged 2 times/);
}

/** 50,000 datagrams, each with a line for its sending and one for its delivery or loss. */
async function writeLongRun(file) {
  const world = new World({ seed: 1, trace: { linesMax: 100_000 }, link: { lossRatio: 0.1 } });
  const names = ['a', 'b', 'c', 'd', 'e'];
  const sockets = [];
  for (const name of names) {
    world.addNode(name, (node) => {
      sockets.push(node.datagram(7));
      void sockets.at(-1).listen(() => undefined);
    });
  }
  for (let count = 0; count < 50_000; count += 1) {
    const host = world.addressOf(names[(count * 3 + 1) % 5]);
    sockets[count % 5].send({ host, port: 7 }, new Uint8Array(8));
    world.run(count + 1);
  }
  world.run(51_000);
  writePage(world, file);
  await world.close();
}

/** Three programs with a store under TLS. The last one loses its network, and then its calls. */
async function writeCutCluster(pageFile) {
  const options = { seed: 1, interceptsNodeApis: true, pageFile };
  const run = runWorld({ ...options, checksRepeat: true }, async (world) => {
    const names = ['a', 'b', 'c'];
    const env = { CLUSTER_SECRET: SECRET, PEERS: 'app' };
    world.dns.set('app', names);
    for (const name of names) world.addProgram(name, COUNTER, { env, cwd: '/app' });
    await world.runAsync(10_000);
    world.partition([['a', 'b'], ['c']]);
    await world.runAsync(25_000);
    assert.fail('the counter is wrong');
  });
  await assert.rejects(run, /the counter is wrong.*Raft: becomes leader.*\(call \S+ #\d+/s);
}

/** A program appends without a sync, and the power fails long before the test does. */
async function writeLostWrite(pageFile) {
  const options = { seed: 1, interceptsNodeApis: true, pageFile };
  const run = runWorld(options, async (world) => {
    const save = ({ incarnation }) => {
      if (incarnation === 0) setTimeout(() => appendFileSync('items.db', 'item\n'), 100);
    };
    world.addNode('db', save, { cwd: '/app', files: { 'items.db': '' } });
    await world.runAsync(200);
    world.crash('db');
    world.restart('db');
    for (let count = 0; count < 200; count += 1) world.note('db', 'is idle');
    assert.equal(world.disk('db').readFile('items.db', 'utf8'), 'item\n');
  });
  await assert.rejects(run, /file lost items\.db/);
}

async function savePictures(page, name) {
  if (pictures === undefined) return;
  for (const colorScheme of ['dark', 'light']) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: join(pictures, `${name}-${colorScheme}.png`) });
  }
}

async function isInView(page, selector) {
  const box = await page.locator(selector).boundingBox();
  const view = await page.locator('#events').boundingBox();
  return box.y >= view.y && box.y + box.height <= view.y + view.height;
}

async function readFailure(page) {
  const rows = () => page.locator('.row p').allTextContents();
  assert.equal(await page.locator('#plan pre').textContent(), PLAN);
  assert.ok((await page.locator('#failure').textContent()).includes(`2 times ${MARKUP}`));
  assert.ok(await isInView(page, '.row.end'));
  assert.ok((await rows()).includes(`shopstdout ${MARKUP}`));
  assert.equal(await page.locator('img').count(), 0);
  assert.ok(!(await page.content()).includes('secret'));
  assert.match(await page.locator('.arrow.lost').textContent(), /200 OK/);
  assert.equal(await page.locator('.arrow.arrived').count(), 3);
  assert.deepEqual(await page.locator('.band title').allTextContents(), [
    'reset bank > shop',
    'paused',
    'power failure',
  ]);
  await savePictures(page, 'failure');

  const previous = page.getByRole('button', { name: 'Previous fault' });
  const next = page.getByRole('button', { name: 'Next fault' });
  assert.ok(await next.isDisabled());
  for (let count = 0; count < 3; count += 1) await previous.click();
  assert.ok(await previous.isDisabled());
  for (let count = 0; count < 2; count += 1) await next.click();
  assert.equal(await page.locator('.row.focus p').textContent(), 'auditpower failure');
  await page.getByLabel('shop').uncheck();
  assert.deepEqual(await page.locator('#heads b').allTextContents(), ['bank', 'audit']);
  assert.ok(!(await rows()).some((row) => row.startsWith('shop')));
  await page.getByRole('button', { name: 'All or none' }).click();
  await page.getByLabel('messages').uncheck();
  assert.equal(await page.locator('.arrow, .row.message').count(), 0);
  await page.getByLabel('Search').fill('<IMG');
  await page.locator('.row.output').click();
  assert.ok((await page.locator('#detail').textContent()).endsWith(`shop stdout ${MARKUP}`));
}

async function scrollLongRun(page) {
  assert.equal(await page.locator('#count').textContent(), '100000 of 100000 events');
  assert.match(await page.locator('.notice').textContent(), /first 5 lines .* were dropped/);
  assert.ok(await isInView(page, '.row.end'));
  await page.locator('#events').evaluate((events) => events.scrollTo(0, events.scrollHeight / 2));
  await page.locator('[data-row="50010"]').waitFor();
  assert.ok((await page.locator('.arrow').count()) > 5);
  assert.ok((await page.locator('#events *').count()) < 1000);
  await savePictures(page, 'long');
  await page.getByRole('button', { name: 'Go to the end' }).click();
  assert.ok(await isInView(page, '.row.end'));
}

async function readProtocols(page) {
  const count = async (search) => {
    await page.getByLabel('Search').fill(search);
    return Number.parseInt(await page.locator('#count').textContent(), 10);
  };
  await savePictures(page, 'protocols');
  assert.ok(!(await page.content()).includes(SECRET));
  for (const name of ['Raft append of', 'becomes leader', 'SWIM suspect', 'result of'])
    assert.ok((await count(name)) > 0, name);
  assert.equal(await count('sends Raft heartbeat|sends SWIM ping'), 0);
  await page.getByLabel('heartbeats').check();
  assert.ok((await count('sends Raft heartbeat|sends SWIM ping')) > 100);
}

async function readLostWrite(page) {
  assert.match(
    await page.locator('.row.focus p').textContent(),
    /write items\.db 5 bytes: not synced/,
  );
  assert.ok(await isInView(page, '.row.focus'));
  await savePictures(page, 'lost-write');
  await page.getByRole('button', { name: 'Go to the failure' }).click();
  assert.ok(await isInView(page, '.row.end'));
  await page.getByRole('button', { name: 'Go to the lost write' }).click();
  assert.ok(await isInView(page, '.row.focus.file'));
}

async function main(directory) {
  const browser = await chromium.launch({
    executablePath: CHROMIUM,
    args: ['--disable-background-networking', '--disable-component-update', '--disable-sync'],
  });
  try {
    const page = await browser.newPage({ viewport: { width: 1200, height: 860 } });
    const complaints = [];
    page.on('pageerror', (error) => complaints.push(error.message));
    page.on('console', (message) => complaints.push(message.text()));
    page.on('request', (request) => {
      if (!request.isNavigationRequest()) complaints.push(request.url());
    });
    const visit = (name, write, read) =>
      step(name, async () => {
        const file = join(directory, `${write.name}.html`);
        await write(file);
        await page.goto(pathToFileURL(file).href);
        assert.deepEqual(complaints, []);
        await read(page);
        assert.deepEqual(complaints, []);
      });
    await visit('the page of a failure', writeDoubleCharge, readFailure);
    await visit('the protocols of programs under TLS', writeCutCluster, readProtocols);
    await visit('a lost write', writeLostWrite, readLostWrite);
    await visit('a page with 100,000 events', writeLongRun, scrollLongRun);
  } finally {
    await browser.close();
  }
}

if (existsSync(CHROMIUM)) await withDirectory(main);
else console.log('SKIPPED: there is no Chromium');
