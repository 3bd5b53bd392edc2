// Clicks through examples/bull-board in Chromium, in a network that has only loopback. Run it after
// `npm run build`: node test/interop/bull-board.mjs [--picture FILE]
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { silentLogger, startCluster } from '@konsul/cluster';
import { chromium } from 'playwright-core';
import { withDirectory } from '../support/load/paths.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { step } from './peers/peer-test.mjs';

const CHROMIUM = process.env['CHROMIUM'] ?? '/usr/bin/chromium';
const BOARD = fileURLToPath(new URL('../../examples/bull-board/board.js', import.meta.url));
const LIMITS = { timeoutMs: 60_000 };
const { picture } = parseArgs({ options: { picture: { type: 'string' } }, strict: false }).values;

/** Leaves done, failed and delayed jobs. The failed ones succeed when they are retried. */
async function fill(mails) {
  const fullBoxes = new Set(['user-4@example.com', 'user-9@example.com']);
  const send = ({ to }) => {
    // The stack would put the paths of this machine into the picture.
    if (fullBoxes.delete(to))
      throw Object.assign(new Error(`452 the mailbox of ${to} is full`), { stack: '' });
    return 'sent';
  };
  mails.work(send, { attempts: 1, keepDone: { count: 100 } });
  for (let id = 1; id <= 17; id += 1)
    await mails.add(
      { to: `user-${id}@example.com` },
      { id, delayMs: id > 14 ? 3_600_000 : 0, ...LIMITS },
    );
  await mails.result(14, LIMITS);
}

async function visit(page, url, mails) {
  const sees = (text) => page.getByText(text).first().waitFor();
  const confirm = async (locator) => {
    await locator.first().click();
    await Promise.all([
      page.waitForResponse((one) => one.request().method() === 'PUT'),
      page.getByRole('button', { name: 'Confirm' }).click(),
    ]);
  };
  const button = (name) => page.getByRole('button', { name, exact: true });
  const choose = async (name) => {
    await button('Queue actions').click();
    await confirm(page.getByRole('menuitem', { name }));
  };
  await step('it lists queues and failed jobs', async () => {
    await page.goto(url);
    await page.getByRole('link', { name: 'mails' }).first().click();
    await page.getByRole('link', { name: /failed\s*2/i }).click();
    await sees('452 the mailbox of user-4@example.com is full');
    await page.getByText('#15').waitFor({ state: 'detached' });
    if (picture) await page.screenshot({ path: picture, animations: 'disabled' });
  });
  await step('it pauses the queue', async () => {
    await choose('Pause');
    assert((await mails.status()).isPaused);
  });
  await step('it retries a job, which waits', async () => {
    await confirm(button('Retry'));
    await page.getByRole('link', { name: /waiting\s*1/i }).waitFor();
    assert.equal((await mails.get(9)).state, 'waiting');
  });
  await step('it resumes the queue, and the job runs', async () => {
    await choose('Resume');
    assert.equal(await mails.result(9, LIMITS), 'sent');
  });
  await step("a job's page shows markup as text", async () => {
    await mails.add({ to: '<b>ann</b>' }, { id: 'odd', delayMs: 3_600_000 });
    await page.goto(`${url}/queue/mails/odd`);
    await sees('<b>ann</b>');
  });
}

async function withPage(url, use) {
  const browser = await chromium.launch({
    executablePath: CHROMIUM,
    args: ['--disable-background-networking', '--disable-component-update', '--disable-sync'],
  });
  const page = await browser.newPage({ viewport: { width: 1100, height: 560 }, locale: 'en-US' });
  page.setDefaultTimeout(LIMITS.timeoutMs);
  const complaints = [];
  page.on('pageerror', (error) => complaints.push(error.message));
  page.on(
    'response',
    (one) => one.status() >= 400 && complaints.push(`${one.status()} ${one.url()}`),
  );
  await page.route(
    ({ origin }) => origin !== url,
    (route) => {
      complaints.push(`a request for ${route.request().url()}`);
      return route.abort();
    },
  );
  try {
    await use(page);
    assert.deepEqual(complaints, []);
  } catch (error) {
    console.error(`The page showed:\n${await page.locator('body').ariaSnapshot()}`);
    throw error;
  } finally {
    await browser.close();
  }
}

async function test(directory) {
  ip('link set lo up');
  const env = { CLUSTER_NAME: 'shop', CLUSTER_SECRET: randomUUID() };
  const cluster = await startCluster({
    name: 'shop',
    secret: env.CLUSTER_SECRET,
    logger: silentLogger,
  });
  let board;
  try {
    const mails = (await cluster.openStore({ directory, expect: 1 })).queue('mails');
    await fill(mails);
    board = spawn(process.execPath, [BOARD, 'mails', 'bills'], {
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    await once(board.stdout, 'data', { signal: AbortSignal.timeout(LIMITS.timeoutMs) });
    const url = 'http://127.0.0.1:3000';
    await withPage(url, (page) => visit(page, url, mails));
  } finally {
    board?.kill();
    await cluster.close();
  }
  console.log('OK: bull-board');
}

if (!existsSync(CHROMIUM)) console.log('SKIPPED: there is no Chromium');
else if (isInOwnNetwork()) await withDirectory(test);
