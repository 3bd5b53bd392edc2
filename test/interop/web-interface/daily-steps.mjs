// Test steps for everyday tasks in the web interface, such as editing a key of the key-value store,
// ending a session, allowing a connection with an intention, and creating an ACL token.
import assert from 'node:assert/strict';
import { eventually } from '../../support/processes/agent-process.mjs';
import { ROOT } from './cluster.mjs';
import { MARKUP } from './outage-steps.mjs';

/**
 * Two people edit the same key. The one on the page is warned, and neither saving nor undoing loses
 * the other person's work.
 */
export async function editAgainstOther(visitor, { servers: [agent] }) {
  const { page } = visitor;
  const shows = (text) => page.locator('.value', { hasText: text }).waitFor();
  await agent.put('/v1/kv/motd', 'hello');
  await visitor.turnTo('keys/motd');
  await visitor.press('Edit');
  await visitor.fill('Value', 'hello from the page');
  await agent.put('/v1/kv/motd', 'hello from elsewhere');
  await visitor.sees('Somebody else has changed this key');
  assert(await page.getByRole('button', { name: 'Save' }).isDisabled());
  await visitor.takePicture('editor');
  await visitor.press('Keep my text');
  await page.getByLabel('Value').press('Control+Enter');
  await visitor.press('Undo your last change');
  await shows('hello from elsewhere');
  await visitor.confirm('Delete');
  await visitor.sees('There is no such key.');
  await visitor.press('Undo your last change');
  await shows('hello from elsewhere');
  await agent.put('/v1/kv/motd', 'the last word');
  await shows('the last word');
  assert.equal(await page.getByRole('button', { name: 'Undo your last change' }).count(), 0);
}

/** A key with an awkward name is found by its value, with the keyboard alone. */
export async function searchByKeyboard(visitor, { servers: [agent] }) {
  const { page } = visitor;
  const name = `apps/größe 100%/${MARKUP}?#`;
  await agent.put(`/v1/kv/${encodeURIComponent(name)}`, 'host = Old-Database.example');
  await visitor.turnTo('now');
  // The page ignores the second key of a shortcut if it comes late, as it may on a busy machine.
  await eventually('the shortcut opens the keys', async () => {
    await page.keyboard.type('gk');
    assert.equal(await page.evaluate(() => location.hash), '#/keys');
  });
  await visitor.sees('2 folders, 1 key');
  await page.keyboard.type('/old-database');
  await visitor.sees('No keys found.');
  for (const key of ['Tab', 'Space', 'Shift+Tab']) await page.keyboard.press(key);
  await visitor.sees('host = Old-Database.example');
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name }).waitFor();
  await page.locator('.value').waitFor();
}

/** The visitor follows the link from a locked key to its session, and ends the session. */
export async function endSession(visitor, { servers: [agent] }) {
  const create = async (Name) => JSON.parse(await agent.put('/v1/session/create', { Name })).ID;
  await create('scheduler');
  await agent.put(`/v1/kv/jobs/backup?acquire=${await create('nightly backup')}`, 'busy');
  await visitor.turnTo('keys/jobs/backup');
  await visitor.follow('A session has locked this key.');
  await visitor.page.getByRole('cell', { name: 'nightly backup' }).waitFor();
  await visitor.confirm('End');
  await visitor.sees('1 session.');
  assert.equal((await agent.get('/v1/kv/jobs/backup'))[0].Session, undefined);
}

/**
 * The visitor checks a connection that is denied, and allows it on the intentions page. The first
 * attempt is refused, because somebody else has written the intention since the check. The answer
 * then follows the deletion of the intention.
 */
export async function allowConnection(visitor, { servers: [agent] }) {
  await visitor.turnTo('intentions');
  await visitor.fill('Source', 'web');
  await visitor.fill('Destination', 'db');
  await visitor.press('Check');
  await visitor.sees('web may not connect to db.');
  // The page repeats its check after a change. Hold that back, as a slow network would.
  const held = [];
  const isExact = ({ pathname }) => pathname.endsWith('/intentions/exact');
  let isHolding = true;
  await visitor.page.route(isExact, (route) =>
    isHolding && route.request().method() === 'GET' ? held.push(route) : route.continue(),
  );
  await agent.put('/v1/connect/intentions/exact?source=web&destination=db', { Action: 'deny' });
  await eventually('the page checks again', () => assert.notEqual(held.length, 0));
  await visitor.confirm('Allow');
  isHolding = false;
  for (const route of held) await route.continue();
  await visitor.sees('Nothing was changed: somebody else has just changed the intentions of db.');
  await visitor.confirm('Allow');
  await visitor.sees('web may connect to db.');
  await visitor.page.unroute(isExact);
  // The list follows up to a second later, and a deletion is based on its row.
  await visitor.page.locator('tbody .rule.allow').waitFor();
  await visitor.confirm('Delete');
  await visitor.sees('web may not connect to db.');
  await visitor.confirm('Allow');
  await visitor.sees('web may connect to db.');
  const [{ SourceName, Action }] = await agent.get('/v1/connect/intentions');
  assert.deepEqual([SourceName, Action], ['web', 'allow']);
}

/**
 * The visitor creates a token for one service. With that token the pages show only this service,
 * until the token is revoked.
 */
export async function useNarrowToken(visitor, { servers: [agent] }) {
  const { page } = visitor;
  await agent.put('/v1/agent/service/register', { Name: 'hidden' });
  const Rules = 'service "web" { policy = "read" } node_prefix "" { policy = "read" }';
  await agent.put('/v1/acl/policy', { Name: 'read-web', Rules });
  await visitor.turnTo('tokens');
  await visitor.press('New token');
  await visitor.fill('Description', 'Web team');
  await page.getByLabel('read-web').check();
  await visitor.press('Create');
  const secret = await page.locator('.card code').textContent();
  await visitor.press('Done');
  // Logging in is a stale read, like this list: wait until the page's own server has the token.
  await page.getByRole('link', { name: 'Web team' }).waitFor();
  await visitor.logIn(secret);
  await visitor.turnTo('services');
  await visitor.sees('Your token may see only a part of this.');
  assert.deepEqual(await page.locator('tbody td:first-child').allTextContents(), ['web']);
  await visitor.turnTo('nodes/server-1');
  assert.equal(await page.getByText('hidden').count(), 0);
  await visitor.turnTo('servers');
  await visitor.sees('You may not see this.');
  await visitor.logIn(ROOT);
  await visitor.turnTo('tokens');
  await visitor.follow('Web team');
  await visitor.sees(Rules);
  await visitor.confirm('Revoke');
  await visitor.sees('2 tokens.');
}

/** The visitor selects another datacenter, and the same views show its data. */
export async function visitOtherDatacenter(visitor, { far: [, dc3] }) {
  await dc3.put('/v1/kv/only-in-dc3', 'x');
  await visitor.visit('dc3');
  await visitor.turnTo('keys');
  await visitor.sees('only-in-dc3');
  await visitor.visit('dc1');
}
