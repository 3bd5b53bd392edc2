// Steps in a closed federation. An administrator gives a team its rights, and the team then works
// with its own token. All changes are made through the pages, and checked through the API.
import assert from 'node:assert/strict';
import { eventually } from '../../support/processes/agent-process.mjs';
import { checkPage } from './page-steps.mjs';
import { DESKTOP, PHONE } from './visitor.mjs';

const RULES = `key_prefix "" {
  policy = "write"
}
service_prefix "" {
  policy     = "read"
  intentions = "write"
}
node_prefix "" {
  policy = "read"
}`;

/** The agent's error about bad rules appears below the editor, and the text stays. */
export async function makePolicy(visitor, { servers: [agent] }) {
  const { page } = visitor;
  await visitor.follow('Policies');
  await visitor.press('New policy');
  await visitor.fill('Name', 'shop-team');
  await visitor.fill('Rules', RULES.replace('"write"', '"wirte"'));
  await visitor.press('Create');
  await page.getByRole('form').getByRole('alert').getByText('wirte').waitFor();
  await checkPage(visitor, 'policy-form');
  await visitor.fill('Rules', RULES);
  await visitor.press('Create');
  await visitor.openForm('Edit');
  await visitor.fill('Description', 'Settings and connections of the shop');
  await visitor.press('Save');
  await page.locator('.lead').getByText('Settings and connections').waitFor();
  await checkPage(visitor, 'policy');
  assert.equal((await agent.get('/v1/acl/policy/name/shop-team')).Rules, RULES);

  await agent.put('/v1/acl/policy', { Name: 'obsolete' });
  await visitor.turnTo('policies');
  await visitor.follow('obsolete');
  await visitor.confirm('Delete');
  await visitor.sees('3 policies.');
  await checkPage(visitor, 'policies');
}

export async function makeRole(visitor, { servers: [agent] }) {
  const { page } = visitor;
  await agent.put('/v1/acl/role', { Name: 'obsolete' });
  await visitor.follow('Roles');
  await visitor.follow('obsolete');
  await visitor.confirm('Delete');
  await visitor.press('New role');
  await visitor.fill('Name', 'shop-developers');
  await page.getByLabel('shop-team').check();
  await visitor.press('Create');
  await visitor.press('Edit');
  await visitor.press('Add a service');
  await visitor.fill('Service', 'cart');
  await visitor.press('Save');
  await visitor.sees('service cart');
  await checkPage(visitor, 'role');
  const [role, ...others] = await agent.get('/v1/acl/roles');
  assert.deepEqual([role.Policies[0].Name, others], ['shop-team', []]);
  await visitor.turnTo('roles');
  await checkPage(visitor, 'roles');
}

/** The secret gets from the copy button to the login form through the clipboard. */
export async function makeToken(visitor, { servers: [agent] }) {
  const { page } = visitor;
  await visitor.follow('Tokens');
  await visitor.press('New token');
  await visitor.fill('Description', 'Shop');
  await visitor.fill('Expires after', '2 hours 30 min');
  await page.getByLabel('shop-developers').check();
  await page.getByLabel('shop-team').check();
  await visitor.press('Add a service');
  await visitor.fill('Service', 'shop');
  await visitor.press('Add a node');
  await visitor.fill('Node', 'build-1');
  await checkPage(visitor, 'token-form');
  await visitor.press('Create');
  // Browsers trust loopback addresses. For other hosts without TLS, they lack this object.
  await page.evaluate(() => delete Navigator.prototype.clipboard);
  await visitor.press('Copy');
  await visitor.sees('Copied.');
  await checkPage(visitor, 'tokens');
  await visitor.press('Done');

  await page.getByRole('link', { name: 'Shop', exact: true }).click();
  await visitor.press('Edit');
  await visitor.fill('Description', 'Shop team');
  await visitor.press('Save');
  await page.getByRole('heading', { name: 'Shop team' }).waitFor();
  await checkPage(visitor, 'token');
  const token = (await agent.get('/v1/acl/tokens')).find((one) => one.Description === 'Shop team');
  assert.equal(Date.parse(token.ExpirationTime) - Date.parse(token.CreateTime), 150 * 60_000);
  assert.deepEqual(
    [token.Policies[0].Name, token.Roles[0].Name, token.ServiceIdentities, token.NodeIdentities],
    [
      'shop-team',
      'shop-developers',
      [{ ServiceName: 'shop' }],
      [{ NodeName: 'build-1', Datacenter: 'frankfurt' }],
    ],
  );

  await visitor.press('Log out');
  await visitor.follow('Log in');
  await page.getByLabel('Token', { exact: true }).press('Control+V');
  await visitor.press('Log in');
  await page.getByRole('button', { name: 'Log out' }).waitFor();
  await visitor.turnTo('tokens');
  await visitor.sees('You may not see this.');
}

export async function writeIntentions(visitor, { servers: [agent] }) {
  const { page } = visitor;
  for (const Name of ['shop', 'billing']) await agent.put('/v1/agent/service/register', { Name });
  await eventually('the catalogue has the services', async () => {
    assert.equal(
      Object.keys(await agent.get('/v1/catalog/services?stale')).filter((name) =>
        /^(shop|billing)$/.test(name),
      ).length,
      2,
    );
  });
  await visitor.follow('Intentions');
  await visitor.press('New intention');
  await visitor.fill('Source', '*');
  await visitor.fill('Destination', 'billing');
  await page.getByRole('radio', { name: 'deny' }).check();
  await visitor.press('Create');
  await visitor.press('New intention');
  await visitor.fill('Source', 'shop');
  await visitor.fill('Destination', 'biling');
  await visitor.fill('Description', 'Checkout');
  await visitor.sees('Did you mean billing?');
  await checkPage(visitor, 'intention-form');
  await visitor.fill('Destination', 'billing');
  await visitor.press('Create');
  await page.getByRole('form', { name: 'New intention' }).waitFor({ state: 'detached' });
  await page.getByRole('cell', { name: 'Checkout' }).waitFor();
  await checkPage(visitor, 'intentions');
  const colours = await page
    .locator('.rule')
    .evaluateAll((all) => all.map((one) => getComputedStyle(one).color));
  assert.equal(new Set(colours).size, 2);
  assert.deepEqual(
    (await agent.get('/v1/connect/intentions')).map((one) => `${one.SourceName} ${one.Action}`),
    ['shop allow', '* deny'],
  );
}

/** The visitor walks through folders, and creates a key whose syntax is checked. */
export async function createKey(visitor, { servers: [agent] }) {
  for (const key of ['global/shop/banner', 'global/shop/flags/search', 'jobs/backup', 'motd']) {
    await agent.put(`/v1/kv/${key}`, 'on');
  }
  await visitor.follow('Keys');
  await visitor.sees('2 folders, 1 key');
  await checkPage(visitor, 'folders');
  await visitor.follow('global/');
  await visitor.follow('shop/');
  await visitor.sees('1 folder, 1 key');
  await visitor.press('New key');
  await checkPage(visitor, 'folder');
  await visitor.fill('Name', 'global/shop/pool');
  await visitor.press('Continue');
  await visitor.fill('Value', '{"size": 20,}');
  await visitor.sees('Not valid JSON');
  await visitor.fill('Value', 'pool:\n  size: 20\n timeout: 5s\n');
  await visitor.sees(/Not valid YAML: .* at line 3/);
  await checkPage(visitor, 'key-invalid');
  await visitor.fill('Value', 'pool:\n  size: 20\n  timeout: 5s\n');
  await visitor.sees(/^Valid YAML/);
  await visitor.press('Save');
  await visitor.page.locator('.value').waitFor();
}

/** A rollout that starts in the editor reaches its first wave alone, and an abort takes it back. */
export async function rollOutKey(visitor, { servers }) {
  const haveSizes = (...sizes) =>
    eventually(`the datacenters have the sizes ${sizes}`, async () => {
      const answers = await Promise.all(
        servers.map((one) => one.http('/v1/kv/global/shop/pool?raw')),
      );
      assert.deepEqual(
        answers.map(({ text }) => Number(/\d+/.exec(text))),
        sizes,
      );
    });
  await visitor.turnTo('keys/global/shop/pool');
  await visitor.press('Edit');
  await visitor.fill('Value', 'pool:\n  size: 40\n  timeout: 5s\n');
  await visitor.press('Save as rollout');
  await visitor.sees('Order: oregon, then frankfurt and singapore.');
  await visitor.press('Add a wave');
  await visitor.fill('Wave 2', 'sing*');
  await visitor.fill('Hold time', '1 hour');
  await visitor.fill('Description', 'Larger pool');
  await visitor.sees('Order: oregon, then singapore, then frankfurt.');
  await visitor.takePicture('web-rollout', { fullPage: true });
  await checkPage(visitor, 'rollout-form');
  await visitor.press('Start rollout');
  await visitor.sees('This rollout is open at wave 1 of 3.');
  await haveSizes(20, 40, 20);
  await checkPage(visitor, 'rollout');
  await visitor.confirm('Abort');
  await visitor.sees('An operator rolled it back');
  await haveSizes(20, 20, 20);
}

export async function useMenuOnPhone(visitor) {
  const { page } = visitor;
  const menu = page.getByRole('navigation');
  await page.setViewportSize(PHONE);
  await menu.waitFor({ state: 'hidden' });
  await visitor.press('Menu');
  assert.deepEqual((await page.evaluate(() => globalThis.axe.run())).violations, []);
  await visitor.takePicture('menu-phone');
  await visitor.follow('Sessions');
  await page.getByRole('heading', { name: 'Sessions' }).waitFor();
  await menu.waitFor({ state: 'hidden' });
  await page.setViewportSize(DESKTOP);
}

/** A link of Consul opens the key. A proxy's 404 is not taken for a missing key. */
export async function followConsulLink(visitor, { servers: [agent] }) {
  const { page } = visitor;
  await page.goto(`http://${agent.address}/ui/oregon/kv/global/shop/pool/edit`);
  await page.locator('.value', { hasText: 'size: 20' }).waitFor();
  assert.equal(await page.getByLabel('Datacenter', { exact: true }).inputValue(), 'oregon');
  await page.route('**/v1/kv/motd*', (route) => route.fulfill({ status: 404, body: 'Not Found' }));
  await visitor.turnTo('keys/motd');
  await visitor.sees('A proxy answered with status 404');
  assert.equal(await page.getByRole('button', { name: 'Create' }).count(), 0);
}
