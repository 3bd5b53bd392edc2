// Tests the web interface of three servers in Chromium. Run it after `npm run build`:
//   node interop/web-interface.mjs [--pictures FOLDER]
// Ends with 1 when a check fails, and prints SKIPPED when there is no Chromium.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { chromium } from 'playwright-core';
import { AgentProcess, eventually, leaderOf } from './releases/agent-process.mjs';

const CHROMIUM = process.env['CHROMIUM'] ?? '/usr/bin/chromium';
const HOSTS = ['127.0.45.1', '127.0.45.2', '127.0.45.3'];
const ROOT = 'c0ffee00-0000-4000-8000-000000000001';
const VIEWS = ['now', 'changes', 'services', 'services/web', 'servers', 'keys', 'keys/motd', 'map'];
/** A text that would start a program if the page took it for HTML. */
const MARKUP = '<img src="x" onerror="document.title=1">';

const OUTPUT = 'HTTP GET http://10.0.0.7/health: 503 Service Unavailable';

const { values: options } = parseArgs({ options: { pictures: { type: 'string' } } });

function serverAt(directory, host, at) {
  return new AgentProcess({
    directory,
    host,
    name: `server-${at + 1}`,
    token: ROOT,
    flags: ['-server', '-bootstrap-expect=3', '-ui'],
    config: {
      retry_join: HOSTS,
      retry_interval: '1s',
      acl: {
        enabled: true,
        default_policy: 'deny',
        tokens: { initial_management: ROOT, agent: ROOT },
      },
    },
  });
}

/** The only server of another datacenter. */
function farServerIn(directory) {
  return new AgentProcess({
    directory,
    host: '127.0.45.4',
    name: 'far',
    flags: ['-server', '-bootstrap-expect=1', '-datacenter=dc2'],
    config: { retry_join_wan: HOSTS, retry_interval_wan: '1s' },
  });
}

/** Opens the page, and records the browser's errors, console messages and requests. */
async function openPage(browser, { address }) {
  const context = await browser.newContext({ viewport: { width: 1200, height: 800 } });
  const page = await context.newPage();
  const complaints = [];
  page.on('pageerror', (error) => complaints.push(String(error)));
  page.on('console', (message) => {
    // Ignore the browser's messages about refused requests, which some steps provoke on purpose.
    if (!message.text().startsWith('Failed to load resource')) complaints.push(message.text());
  });
  page.on('request', (request) => {
    if (!request.url().startsWith(`http://${address}/`)) complaints.push(request.url());
  });
  await page.goto(`http://${address}/ui/`);
  return { page, complaints };
}

async function logIn(page, secret) {
  const logOut = page.getByRole('button', { name: 'Log out' });
  if (await logOut.isVisible()) await logOut.click();
  await page.getByRole('link', { name: 'Log in' }).first().click();
  await page.getByLabel('Token').fill(secret);
  await page.getByRole('button', { name: 'Log in' }).click();
  await logOut.waitFor();
}

async function turnTo(page, view) {
  await page.evaluate((place) => {
    location.hash = `#/${place}`;
  }, view);
}

const seen = (page, text) => page.getByText(text).first().waitFor();

/** A service turns critical; the first page names the cause, and shows its output as text. */
async function findCause(page, agent) {
  await turnTo(page, 'now');
  await seen(page, 'No check is critical.');
  const Check = { TTL: '1h', Status: 'passing' };
  await agent.put('/v1/agent/service/register', { Name: 'web', Port: 80, Check });
  await agent.put('/v1/agent/check/update/service:web', { Status: 'critical', Output: MARKUP });
  await seen(page, MARKUP);
  assert.equal(await page.locator('img').count(), 0);
  // Change the status, too: a new output alone would reach the catalogue only after some minutes.
  await agent.put('/v1/agent/check/pass/service:web');
  await agent.put('/v1/agent/check/update/service:web', { Status: 'critical', Output: OUTPUT });
  await seen(page, OUTPUT);
  await page.getByRole('button', { name: 'Why?' }).click();
  await page.locator('.explanation strong').first().waitFor();
}

/** Two people edit a key: the second one is warned, and loses nothing. */
async function editAgainstOther(page, agent) {
  await agent.put('/v1/kv/motd', 'hello');
  await turnTo(page, 'keys/motd');
  await page.getByRole('button', { name: 'Edit' }).click();
  await page.getByLabel('Value').fill('hello from the page');
  await agent.put('/v1/kv/motd', 'hello from elsewhere');
  await seen(page, 'Somebody else has changed this key');
  const save = page.getByRole('button', { name: 'Save' });
  assert(await save.isDisabled());
  await page.getByRole('button', { name: 'Go on from their value' }).click();
  await save.click();
  await page.getByRole('button', { name: 'Undo your last change' }).click();
  await eventually('the change is taken back', async () => {
    assert.equal((await agent.http('/v1/kv/motd?raw')).text, 'hello from elsewhere');
  });
}

/** Another datacenter is lost; the map says so, with the reason. */
async function loseDatacenter(page, _, far) {
  await turnTo(page, 'map');
  await seen(page, 'dc1 reaches 1 of 1 other datacenter.');
  await takePicture(page, 'map-whole');
  await far.stop('SIGKILL');
  await seen(page, 'dc2 is not reached');
}

/** Every view passes the rules of axe, in light and in dark, and fits on a phone. */
async function checkLooks(page) {
  const axe = await readFile(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
  // Inject axe with `evaluate`, to which the page's Content Security Policy does not apply.
  await page.evaluate(axe);
  for (const colorScheme of ['light', 'dark']) {
    await page.emulateMedia({ colorScheme });
    for (const view of VIEWS) {
      await turnTo(page, view);
      await page.locator('main h1').waitFor();
      await page.getByText('Asking the agent').waitFor({ state: 'detached' });
      const { violations } = await page.evaluate(() => globalThis.axe.run());
      const found = violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`);
      assert.deepEqual(found, [], `${view}, ${colorScheme}`);
      await takePicture(page, `${view.replace('/', '-')}-${colorScheme}`);
    }
  }
  await page.setViewportSize({ width: 375, height: 740 });
  for (const view of VIEWS) {
    await turnTo(page, view);
    await page.locator('main h1').waitFor();
    const surplus = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
    assert(surplus <= 0, `${view} is too wide for a phone by ${surplus} pixels`);
    await takePicture(page, `${view.replace('/', '-')}-phone`);
  }
  await page.setViewportSize({ width: 1200, height: 800 });
  await page.emulateMedia({ colorScheme: 'light' });
}

async function takePicture(page, name) {
  if (options.pictures === undefined) return;
  await mkdir(options.pictures, { recursive: true });
  await page.screenshot({ path: join(options.pictures, `${name}.png`) });
}

/** A token for one service shows this service, and says why the servers are hidden. */
async function useNarrowToken(page, agent) {
  await agent.put('/v1/agent/service/register', { Name: 'hidden' });
  const Rules = 'service "web" { policy = "read" } node_prefix "" { policy = "read" }';
  await agent.put('/v1/acl/policy', { Name: 'web', Rules });
  const made = await agent.put('/v1/acl/token', { Policies: [{ Name: 'web' }] });
  await logIn(page, JSON.parse(made).SecretID);
  await turnTo(page, 'services');
  await page.getByRole('link', { name: 'web' }).waitFor();
  assert.equal(await page.getByRole('link', { name: 'hidden' }).count(), 0);
  await turnTo(page, 'servers');
  await seen(page, 'You may not see this.');
}

/** Two of three servers die: the page of the last one says so, and what to do. */
async function loseMajority(page, [, ...others]) {
  await logIn(page, ROOT);
  await turnTo(page, 'now');
  await seen(page, '1 more server may fail.');
  await Promise.all(others.map((agent) => agent.stop('SIGKILL')));
  await page.getByRole('heading', { name: 'Nothing can be written' }).waitFor();
  await seen(page, 'Start these servers again: server-2, server-3.');
  await takePicture(page, 'outage-light');
}

async function main() {
  const directory = await mkdtemp(join(tmpdir(), 'konsul-web-interface-'));
  const agents = HOSTS.map((host, at) => serverAt(directory, host, at));
  const far = farServerIn(directory);
  const browser = await chromium.launch({
    executablePath: CHROMIUM,
    args: ['--disable-background-networking', '--disable-component-update', '--disable-sync'],
  });
  try {
    await Promise.all([...agents, far].map((agent) => agent.start()));
    const [agent] = agents;
    await leaderOf(agent);
    const { page, complaints } = await openPage(browser, agent);
    page.setDefaultTimeout(30_000);
    await seen(page, 'Writes work');
    await logIn(page, ROOT);
    for (const step of [findCause, editAgainstOther, loseDatacenter, checkLooks, useNarrowToken]) {
      await step(page, agent, far);
      console.log(`ok: ${step.name}`);
    }
    await loseMajority(page, agents);
    console.log('ok: loseMajority');
    assert.deepEqual(complaints, []);
  } finally {
    await browser.close();
    await Promise.all([...agents, far].map((agent) => agent.stop('SIGKILL')));
    await rm(directory, { recursive: true, force: true });
  }
}

if (existsSync(CHROMIUM)) await main();
else console.log('SKIPPED: there is no Chromium');
