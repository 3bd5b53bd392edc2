// Steps with keys in a closed federation: edits that must not be lost, deletions, and the history.
import assert from 'node:assert/strict';
import { eventually } from '../../support/processes/agent-process.mjs';
import { ROOT } from './cluster.mjs';
import { checkPage } from './page-steps.mjs';

const shows = ({ page }, text) => page.locator('.value', { hasText: text }).waitFor();
const buttonCount = ({ page }, name) => page.getByRole('button', { name, exact: true }).count();

/** Does something that makes the browser ask, and gives the answer. */
async function answer({ page }, choice, act) {
  await Promise.all([page.waitForEvent('dialog').then((dialog) => dialog[choice]()), act()]);
}

/** A link, Back and a logout ask before they discard an edit. */
export async function keepUnsavedEdit(visitor, { servers: [agent] }) {
  const { page } = visitor;
  await agent.put('/v1/kv/notes/a', 'old');
  await visitor.turnTo('new-key/notes/a');
  await visitor.sees('A key of this name exists already.');
  await visitor.turnTo('keys/notes/a');
  await visitor.press('Edit');
  await visitor.fill('Value', 'unsaved');
  for (const leave of [
    () => page.evaluate(() => history.back()),
    () => visitor.follow('Nodes'),
    () => visitor.press('Log out'),
  ]) {
    await answer(visitor, 'dismiss', leave);
    await eventually('the URL is that of the key', async () => {
      assert.equal(await page.evaluate(() => location.hash), '#/keys/notes/a');
    });
    assert.equal(await page.getByLabel('Value').inputValue(), 'unsaved');
  }
  await answer(visitor, 'accept', () => visitor.follow('Nodes'));
  await page.getByRole('heading', { name: 'Nodes' }).waitFor();
}

/** A save shows that it runs. If its answer is lost, the page still knows its own write. */
export async function loseAnswer(visitor) {
  const { page } = visitor;
  await visitor.turnTo('keys/notes/a');
  await visitor.press('Edit');
  await visitor.fill('Value', 'mine');
  const held = [];
  await page.route(/\?cas=/, (route) => held.push(route));
  await visitor.press('Save');
  await visitor.sees('Waiting for the leader to confirm the change');
  await eventually('the write is held', () => assert.equal(held.length, 1));
  const [route] = held;
  await route.fetch();
  await route.abort();
  await visitor.sees('No confirmation came, but the key shows your change.');
  await page.unrouteAll();
  await shows(visitor, 'mine');
  assert.equal(await page.getByText(/somebody else/i).count(), 0);
}

/** Enter opens the first match even if the rows are still those of the folder. */
export async function enterAtOnce(visitor) {
  const { page } = visitor;
  await visitor.turnTo('keys');
  await visitor.fill('Search all keys', 'notes/a');
  await page.keyboard.press('Enter');
  await shows(visitor, 'mine');
}

export async function deleteBinaryAndFolder(visitor, { servers: [agent] }) {
  const binary = '/v1/kv/notes/deep/binary';
  await agent.put('/v1/txn', [{ KV: { Verb: 'set', Key: 'notes/deep/binary', Value: '/wA=' } }]);
  await agent.put('/v1/kv/notes-kept', 'x');
  await visitor.turnTo('keys/notes/deep/binary');
  await visitor.confirm('Delete');
  await visitor.sees('There is no such key.');
  await visitor.press('Undo your last change');
  await visitor.sees('The value is binary');
  assert.equal((await agent.get(binary))[0].Value, '/wA=');
  await visitor.turnTo('folder/notes/');
  await visitor.press('Delete folder');
  await visitor.sees('This deletes 2 keys below notes/.');
  await visitor.press('Cancel');
  await visitor.page.locator('dialog').waitFor({ state: 'detached' });
  for (const [key, outcome] of [
    ['notes/late', 'the folder has changed since the question'],
    ['elsewhere', 'No keys are visible here.'],
  ]) {
    await visitor.press('Delete folder');
    const button = visitor.page.getByRole('dialog').getByRole('button', { name: 'Delete folder' });
    await button.waitFor();
    await agent.put(`/v1/kv/${key}`, 'x');
    await button.click();
    await visitor.sees(outcome);
  }
  assert.deepEqual(await agent.get('/v1/kv/notes?keys'), ['notes-kept']);
}

/** The history undoes a deletion after a reload, and a change of a policy. */
export async function undoGlobalChanges(visitor, { servers: [agent] }) {
  const { page } = visitor;
  await agent.put('/v1/kv/global/limit', 'ten');
  await visitor.turnTo('keys/global/limit');
  await visitor.confirm('Delete');
  await visitor.sees('There is no such key.');
  await page.reload();
  await visitor.follow('History and undo');
  await page.locator('.removed', { hasText: 'ten' }).waitFor();
  await checkPage(visitor, 'history');
  await visitor.confirm('Undo');
  await visitor.sees('Revision 3 (current)');
  assert.equal((await agent.http('/v1/kv/global/limit?raw')).text, 'ten');

  const policy = { Name: 'reader', Rules: 'key_prefix "" { policy = "read" }' };
  const { ID } = JSON.parse(await agent.put('/v1/acl/policy', policy));
  await agent.put(`/v1/acl/policy/${ID}`, { ...policy, Rules: 'operator = "read"' });
  await visitor.turnTo('changes');
  await checkPage(visitor, 'global-changes');
  const change = page.getByRole('listitem').filter({ hasText: 'Policy reader was changed' });
  await change.getByRole('link', { name: 'Values and undo' }).click();
  await page.locator('.added', { hasText: 'operator = "read"' }).waitFor();
  await visitor.confirm('Undo');
  await visitor.follow('Show all revisions');
  await visitor.sees('Revision 3 (current)');
  assert.equal((await agent.get(`/v1/acl/policy/${ID}`)).Rules, policy.Rules);
}

/** The link of an older change shows its two lines, and undoes that change. */
export async function undoOlderChange(visitor, { servers: [agent] }) {
  const { page } = visitor;
  const first = Array.from({ length: 30 }, (_, at) => `line ${at + 1}`).join('\n');
  const second = first.replace(/^line (2|29)$/gm, 'changed $1');
  for (const value of [first, second, 'latest']) await agent.put('/v1/kv/global/lines', value);
  await visitor.turnTo('changes');
  const changes = page.getByRole('listitem').filter({ hasText: 'global/lines was changed' });
  await changes.nth(1).getByRole('link', { name: 'Values and undo' }).click();
  await visitor.sees('1 change came after this one.');
  assert.deepEqual(await page.locator('.added').allTextContents(), ['changed 2', 'changed 29']);
  await checkPage(visitor, 'older-change');
  await visitor.confirm('Undo');
  await visitor.sees('2 changes came after this one.');
  assert.equal((await agent.http('/v1/kv/global/lines?raw')).text, first);
}

/** A mirrored key and a read-only token get the reason instead of buttons that would fail. */
export async function meetReadOnlyKeys(visitor, { servers: [agent, oregon] }) {
  await oregon.put('/v1/kv/out/price', '5');
  await agent.post('/v1/mirror', { From: 'oregon', Prefix: 'out/', To: 'copy/', Token: ROOT });
  await eventually('the key is copied', () => agent.get('/v1/kv/copy/price'));
  await visitor.turnTo('keys/copy/price');
  await visitor.sees('a mirror copies them from oregon');
  assert.equal(await buttonCount(visitor, 'Edit'), 0);

  const token = { Description: 'Visitor', Policies: [{ Name: 'reader' }] };
  const { SecretID } = JSON.parse(await agent.put('/v1/acl/token', token));
  await visitor.turnTo('changes');
  await visitor.sees('Token Visitor was created');
  assert(!(await agent.http('/v1/internal/ui/changes')).text.includes(SecretID));
  await visitor.logIn(SecretID);
  await visitor.turnTo('keys/notes-kept');
  await visitor.sees('Your token may not change this key.');
  assert.equal(await buttonCount(visitor, 'Delete'), 0);
  await visitor.turnTo('keys');
  await visitor.sees('Your token may not write this folder.');
  await checkPage(visitor, 'read-only-keys');
  await visitor.turnTo('history/global/limit');
  await visitor.sees('You may not see this.');
  assert.equal(await buttonCount(visitor, 'Undo'), 0);
  await visitor.logIn(ROOT);
}
