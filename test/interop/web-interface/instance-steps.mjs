// Steps with a service of 2,000 instances: which one fails, what it is, and who else is like it.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { eventually, ownCheckout } from '../../support/processes/agent-process.mjs';
import { createClosedFederation } from './closed-federation.mjs';
import { ROOT } from './cluster.mjs';
import { checkPage } from './page-steps.mjs';
import { DESKTOP, PHONE } from './visitor.mjs';

const INSTANCE_COUNT = 2000;
const PER_NODE = 4;
const PER_TRANSACTION = 40;
/** Far beyond the rows that a page draws. Every 50th instance is a canary. */
const FAILING = 1750;
const WARNED = [3, 411, 1202];
const MARKUP = '<img src=x onerror=alert(1)> "a/b" #?%';

const isCanary = (at) => at % 50 === 0;
const idOf = (at) => `checkout-frontend-7d9f8b6c5d-${String(at).padStart(4, '0')}`;
const rackOf = (at) => Math.floor(at / PER_NODE);
const nodeOf = (at) => `prod-eu-central-1-worker-${String(rackOf(at)).padStart(3, '0')}`;

export function createWithFailover(directory) {
  const sizes = { frankfurt: 1, oregon: 1, singapore: 1 };
  return createClosedFederation(directory, sizes, { global_data: { automatic_failover: true } });
}

function operationsOf(at) {
  const [Node, ID, rack] = [nodeOf(at), idOf(at), rackOf(at)];
  const Address = `10.2.${rack >> 8}.${rack & 255}`;
  const zone = `eu-central-1${'abc'[rack % 3]}`;
  const Port = 21_000 + (at % PER_NODE);
  const Service = {
    ID,
    Service: 'checkout',
    Port,
    Tags: ['http', 'public', isCanary(at) ? 'canary' : 'stable'],
    Meta: { version: isCanary(at) ? '1.5.0' : '1.4.2', team: 'payments' },
    TaggedAddresses: { wan: { Address: `203.0.113.${rack % 250}`, Port } },
    Weights: { Passing: isCanary(at) ? 2 : 10, Warning: 1 },
  };
  const check = (Name, Status, Output) => ({
    Check: {
      Verb: 'set',
      Check: { Node, CheckID: `${ID}:${Name}`, ServiceID: ID, Name, Status, Output },
    },
  });
  const refusal = `HTTP GET http://${Address}:${Port}/ready: 503 Service Unavailable\nOutput: migration 0142 has not run`;
  return [
    ...(at % PER_NODE === 0
      ? [{ Node: { Verb: 'set', Node: { Node, Address, Meta: { zone } } } }]
      : []),
    { Service: { Verb: 'set', Node, Service } },
    ...(at === FAILING || WARNED.includes(at)
      ? [check('Memory', 'warning', '91 % of 2 GiB in use')]
      : []),
    at === FAILING
      ? check('Readiness', 'critical', refusal)
      : check('Readiness', 'passing', '200 OK'),
  ];
}

export async function registerFleet(_visitor, { servers: [server, oregon] }) {
  for (let from = 0; from < INSTANCE_COUNT; from += PER_TRANSACTION) {
    const all = Array.from({ length: PER_TRANSACTION }, (_, at) => operationsOf(from + at));
    await server.put('/v1/txn', all.flat());
  }
  const register = (agent, service) => agent.put('/v1/agent/service/register', service);
  await register(server, { Name: 'search', Tags: ['canary'], Meta: { version: '3.1.0' } });
  await register(oregon, { Name: 'billing', Meta: { version: '1.5.0' } });
}

/** Waits until the first column of the page's table has these names. */
function seesRows({ page }, names) {
  return eventually(`the table lists ${names}`, async () => {
    assert.deepEqual(await page.locator('tbody td:first-child').allTextContents(), names);
  });
}

/** The texts in the table that are cut off. */
function cutTexts({ page }, selector) {
  return page
    .locator(selector)
    .evaluateAll((all) =>
      all.filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.textContent),
    );
}

/** The service's page answers the question at once, and a search that can be shared confirms it. */
export async function findFailingCanary(visitor) {
  const { page } = visitor;
  await visitor.turnTo('services');
  const answer = page.waitForResponse((one) => one.url().includes('/ui/instances/'));
  await visitor.follow('checkout');
  const { length } = await (await answer).body();
  console.log(`    the page loads all instances in ${Math.round(length / 1024)} KiB`);
  const reasons = page.locator('ol.causes > li');
  await reasons.first().getByRole('link', { name: 'canary' }).waitFor();
  assert.deepEqual(await reasons.locator('h2').allTextContents(), ['Readiness', 'Memory']);
  await page.locator('[data-examined]').waitFor();
  assert.deepEqual(await cutTexts(visitor, 'td, td a'), []);
  await checkPage(visitor, 'fleet-service');

  for (const search of ['canary', '1.5.0', 'meta:version=1.5.0', '-tag:stable']) {
    await visitor.fill('Search instances', '');
    await visitor.fill('Search instances', search);
    await visitor.sees('Found 40 of 2,000 instances.');
  }
  await visitor.fill('Search instances', 'tag:canary');
  await visitor.press('1 critical');
  await seesRows(visitor, [idOf(FAILING)]);
  assert.equal(new URL(page.url()).hash, '#/services/checkout?search=tag:canary%20health:critical');
  await page.reload();
  await seesRows(visitor, [idOf(FAILING)]);
  await page.locator('[data-examined]').waitFor();
  await checkPage(visitor, 'fleet-search');

  await visitor.follow(idOf(FAILING));
  for (const text of ['This instance fails.', 'migration 0142 has not run', '203.0.113.187:21002'])
    await visitor.sees(text);
  assert.deepEqual(await page.locator('.checks .mark').allTextContents(), ['Readiness', 'Memory']);
  assert.deepEqual(await page.locator('.tags a').allTextContents(), ['http', 'public', 'canary']);
  await checkPage(visitor, 'fleet-instance');
  await visitor.takePicture('web-instance', { fullPage: true });
  await page.goBack();
  await seesRows(visitor, [idOf(FAILING)]);
}

/** On a phone each row shows the end of its id and its rarest tag, down to the last row. */
export async function tellRowsApart(visitor) {
  const { page } = visitor;
  await page.setViewportSize(PHONE);
  await visitor.turnTo('services/checkout');
  await visitor.press('Show all 2,000 instances');
  assert.deepEqual(await cutTexts(visitor, 'td:first-child a'), []);
  assert.equal(await page.locator('tbody .tag').first().textContent(), 'canary');
  await page.locator('table').evaluate((table) => table.scrollIntoView({ block: 'end' }));
  await visitor.sees(idOf(INSTANCE_COUNT - 1));
  await page.setViewportSize(DESKTOP);
}

/** A service or a node is found by its instances, of which its list has loaded none. */
export async function searchLists(visitor) {
  await visitor.turnTo('services?search=tag:canary');
  await seesRows(visitor, ['checkout', 'search']);
  await visitor.sees('40 matches');
  await checkPage(visitor, 'fleet-services');
  await visitor.fill('Search services', 'meta:version=1.5.0 health:critical');
  await seesRows(visitor, ['checkout']);
  await visitor.follow('1 match');
  await seesRows(visitor, [idOf(FAILING)]);
  // Only stable instances have a mere warning.
  await visitor.turnTo('services?search=tag:canary%20health:warning');
  await visitor.page.getByText(/^Found 0 of \d services\.\s*$/).waitFor();

  await visitor.turnTo('all-services?search=1.5.0');
  await seesRows(visitor, ['checkout', 'billing']);
  await checkPage(visitor, 'fleet-all-services');

  await visitor.turnTo('nodes?search=meta:zone=eu-central-1a');
  await visitor.sees('Found 167 of 501 nodes.');
  await visitor.fill('Search nodes', 'meta:zone=eu-central-1a tag:canary');
  await visitor.sees('Found 14 of 501 nodes.');
  await checkPage(visitor, 'fleet-nodes');
  await visitor.turnTo(`nodes/${nodeOf(FAILING)}`);
  await visitor.sees(idOf(FAILING));
}

/** The page of an instance follows its sidecar, from absent to connected. */
export async function followSidecar(visitor, { servers: [server] }) {
  const Check = { Name: 'Heartbeat', TTL: '1h', Status: 'passing' };
  // By default it binds all addresses, and the sidecars of other tests have the same port.
  const Connect = { SidecarService: { Proxy: { Config: { bind_address: server.host } } } };
  await server.put('/v1/agent/service/register', { Name: 'cart', Port: 8080, Check, Connect });
  await visitor.turnTo('instances/frankfurt-1/cart');
  await visitor.sees('The sidecar of this instance fails.');
  await visitor.sees(/Absent from its agent since \d/);
  await checkPage(visitor, 'fleet-sidecar');
  const program = join(ownCheckout, 'packages/agent/bin/konsul.mjs');
  const proxy = spawn(process.execPath, [program, 'connect', 'proxy', '-sidecar-for=cart'], {
    env: { ...process.env, KONSUL_HTTP_ADDR: server.address, KONSUL_HTTP_TOKEN: ROOT },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const ended = once(proxy, 'exit');
  try {
    await visitor.sees(/Connected to its agent since \d/);
    await visitor.follow('cart-sidecar-proxy');
    await visitor.sees('Serves');
  } finally {
    proxy.kill('SIGKILL');
    await ended;
  }
}

/** An id, a tag and a value with markup and the signs of URLs stay text, and their links work. */
export async function showOddInstance(visitor, { servers: [server] }) {
  const Service = { ID: MARKUP, Service: 'odd', Tags: [MARKUP], Meta: { note: MARKUP } };
  const Check = { Name: MARKUP, ServiceID: MARKUP, Status: 'warning', Output: MARKUP };
  await server.put('/v1/catalog/register', { Node: 'odd-1', Address: '10.3.0.1', Service, Check });
  await visitor.turnTo('services/odd');
  for (const link of ['.tags a', 'a[href*="meta:"]']) {
    await visitor.page.locator('tbody a').first().click();
    await visitor.sees('This instance has 1 warning.');
    assert.equal(await visitor.page.locator('h1').textContent(), MARKUP);
    assert.equal(await visitor.page.locator('main img').count(), 0);
    await visitor.page.locator(link).first().click();
    await visitor.sees('Found 1 of 1 instance.');
  }
  await visitor.turnTo('instances/odd-1/gone');
  await visitor.sees('No instance with this id is visible on odd-1.');
}

/** The page Federation says once how many datacenters may be lost, whichever one it names first. */
export async function readFailoverOnce(visitor) {
  const { page } = visitor;
  for (const view of ['map/oregon', 'map/frankfurt', 'map']) {
    await visitor.turnTo(view);
    await visitor.sees('Global writes survive the loss of 1 datacenter.');
    await eventually('all three are examined, and the sentence stands once', async () => {
      assert.equal(await page.locator('[data-examined]').count(), 3);
      assert.equal(
        (await page.locator('main').textContent()).split('Global writes survive').length,
        2,
      );
    });
  }
  await checkPage(visitor, 'fleet-federation');
}
