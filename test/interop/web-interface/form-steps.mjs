// Steps in which two people work on one policy, role or token. Each leaves no item behind.
import assert from 'node:assert/strict';
import { eventually } from '../../support/processes/agent-process.mjs';
import { ROOT } from './cluster.mjs';
import { checkPage } from './page-steps.mjs';
import { Visitor } from './visitor.mjs';

const create = async (agent, kind, body) => JSON.parse(await agent.put(`/v1/acl/${kind}`, body));

async function remove({ address }, path) {
  const init = { method: 'DELETE', headers: { 'X-Consul-Token': ROOT } };
  assert.equal((await fetch(`http://${address}/v1/acl/${path}`, init)).status, 200);
}

/** Two people in two datacenters save one policy at the same moment, and no rule is lost. */
export async function savePolicyTogether(visitor, { servers: [agent, far] }) {
  const long = Array.from({ length: 60 }, (_, at) => `key "k${at}" { policy = "read" }`).join('\n');
  const { ID } = await create(agent, 'policy', { Name: 'shared', Rules: long });
  await eventually('the policy has arrived', () => far.get(`/v1/acl/policy/${ID}`));
  const other = await Visitor.open(visitor.page.context().browser(), far);
  await other.logIn(ROOT);
  const people = [visitor, other];
  const rules = ['operator = "read"', 'keyring = "read"'];
  // Both requests leave only once both people have pressed the keys, so no page can warn in time.
  let release;
  const together = new Promise((resolve) => {
    release = resolve;
  });
  let heldCount = 0;
  for (const [at, one] of people.entries()) {
    await one.turnTo(`policies/${ID}`);
    await one.press('Edit');
    await one.fill('Rules', `${long}\n${rules[at]}`);
    await one.page.route(/cas=/, async (route) => {
      heldCount += 1;
      if (heldCount === people.length) release();
      await together;
      await route.continue();
    });
  }
  const save = ({ page }) => page.getByLabel('Rules', { exact: true }).press('Control+Enter');
  const answers = people.map(({ page }) => page.waitForResponse(/cas=/));
  await Promise.all(people.map(save));
  const statuses = (await Promise.all(answers)).map((answer) => answer.status());
  assert.deepEqual([...statuses].sort(), [200, 409]);

  const second = people[statuses.indexOf(409)];
  const [saved, drafted] = [200, 409].map((status) => rules[statuses.indexOf(status)]);
  await second.sees('This policy has changed since you began.');
  await second.page.locator('.difference .added', { hasText: saved }).waitFor();
  const field = second.page.getByLabel('Rules', { exact: true });
  assert.equal(await field.inputValue(), `${long}\n${drafted}`);
  await save(second);
  await second.sees('Nothing was saved');
  await checkPage(second, 'policy-overtaken');
  await second.press('Keep my draft');
  await second.fill('Rules', rules.join('\n'));
  await second.press('Save');
  await second.page.getByRole('form').waitFor({ state: 'detached' });
  assert.equal((await agent.get(`/v1/acl/policy/${ID}`)).Rules, rules.join('\n'));
  assert.deepEqual([heldCount, other.complaints], [3, []]);
  await visitor.page.unroute(/cas=/);
  await other.page.context().close();
  await remove(agent, `policy/${ID}`);
}

/** The draft outlasts a click on a link and the deletion of its role, and becomes a new role. */
export async function editDeletedRole(visitor, { servers: [agent] }) {
  const { page } = visitor;
  const { ID } = await create(agent, 'role', { Name: 'doomed' });
  await visitor.turnTo(`roles/${ID}`);
  await visitor.press('Edit');
  await visitor.fill('Description', 'my draft');
  const asked = page.waitForEvent('dialog').then((dialog) => dialog.dismiss());
  await visitor.follow('Policies');
  await asked;
  await remove(agent, `role/${ID}`);
  await visitor.sees('This role has been deleted since you began.');
  await visitor.press('Keep my draft');
  await visitor.press('Create');
  await page.locator('.lead').getByText('my draft').waitFor();
  await remove(agent, `role/${(await agent.get('/v1/acl/role/name/doomed')).ID}`);
}

/** A form that was opened before a token lost a policy does not give it back. */
export async function editTokenAgainstOther(visitor, { servers: [agent] }) {
  const { page } = visitor;
  const { AccessorID } = await create(agent, 'token', { Policies: [{ Name: 'shop-team' }] });
  const path = `/v1/acl/token/${AccessorID}`;
  await visitor.turnTo(`tokens/${AccessorID}`);
  await visitor.press('Edit');
  await visitor.fill('Description', 'my draft');
  await agent.put(path, {});
  await visitor.press('Save');
  await visitor.sees('Nothing was saved');
  await page.locator('.difference .removed', { hasText: 'shop-team' }).waitFor();
  assert.equal((await agent.get(path)).Policies, undefined);
  await remove(agent, `token/${AccessorID}`);
  await visitor.sees('This token has been deleted since you began.');
  assert.equal(await page.getByLabel('Description').inputValue(), 'my draft');
  await visitor.press('Cancel');
  await visitor.sees('There is no such token.');
}

/** The menu names the visitor's token. Once that is revoked, the page says that the login has ended. */
export async function loseLogin(visitor, { servers: [agent] }) {
  const body = { Description: 'On call', Policies: [{ Name: 'shop-team' }] };
  const { AccessorID, SecretID } = await create(agent, 'token', body);
  await visitor.logIn(SecretID);
  await visitor.sees('Logged in as On call');
  await checkPage(visitor, 'logged-in');
  await remove(agent, `token/${AccessorID}`);
  await visitor.turnTo('services');
  await visitor.sees('Your login has ended');
  await visitor.sees('Login ended');
  await visitor.logIn(ROOT);
}

/** A token's form takes over a policy and a template that somebody else attaches meanwhile. */
export async function mergeTokenEdits(visitor, { servers: [agent] }) {
  const { AccessorID } = await create(agent, 'token', { Description: 'shared' });
  const path = `/v1/acl/token/${AccessorID}`;
  await visitor.turnTo(`tokens/${AccessorID}`);
  await visitor.press('Edit');
  await visitor.page.getByLabel('shop-team').first().check();
  const { ID } = await create(agent, 'policy', { Name: 'newer' });
  const TemplatedPolicies = [
    { TemplateName: 'builtin/service', TemplateVariables: { Name: 'db' } },
  ];
  await agent.put(path, { Description: 'theirs', Policies: [{ ID }], TemplatedPolicies });
  await visitor.press('Keep my draft');
  await visitor.page.getByRole('checkbox', { name: 'newer', checked: true }).waitFor();
  await checkPage(visitor, 'token-merged');
  await visitor.press('Save');
  await visitor.page.getByRole('form').waitFor({ state: 'detached' });
  const saved = await agent.get(path);
  assert.deepEqual(
    [
      saved.Description,
      saved.Policies.map(({ Name }) => Name).sort(),
      saved.TemplatedPolicies.length,
    ],
    ['theirs', ['newer', 'shop-team'], 1],
  );
  await visitor.sees('Rules of shop-team');
  await visitor.confirm('Revoke');
  await visitor.sees('New token');
  await remove(agent, `policy/${ID}`);
}

/** A visitor whose token is revoked during an edit logs in again, and saves the edit. */
export async function keepDraftAtLogin(visitor, { servers: [agent] }) {
  const body = { Policies: [{ Name: 'global-management' }] };
  const { AccessorID, SecretID } = await create(agent, 'token', body);
  await visitor.logIn(SecretID);
  await visitor.turnTo(`tokens/${AccessorID}`);
  await visitor.press('Revoke');
  await visitor.sees('It is the token of your own login');
  await visitor.press('Cancel');
  await visitor.turnTo('new-key/draft');
  await visitor.fill('Value', 'my draft');
  await remove(agent, `token/${AccessorID}`);
  await visitor.sees('Your login has ended');
  await visitor.follow('Log in');
  await visitor.fill('Token', ROOT);
  await checkPage(visitor, 'login-dialog');
  await visitor.press('Log in');
  await visitor.page.getByText('Your login has ended').waitFor({ state: 'detached' });
  await visitor.press('Save');
  await visitor.page.waitForURL(/#\/keys\/draft$/);
  assert.equal((await agent.http('/v1/kv/draft?raw')).text, 'my draft');
  await visitor.confirm('Delete');
  await visitor.sees('There is no such key.');
}

/** The check shows HTTP rules, and a new intention does not rename its destination. */
export async function checkHttpRules(visitor, { servers: [agent] }) {
  const HTTP = { PathPrefix: '/reports', Methods: ['GET'] };
  await agent.put('/v1/config', {
    Kind: 'service-intentions',
    Name: 'ledger',
    Sources: [{ Name: 'audit', Permissions: [{ Action: 'allow', HTTP }] }],
  });
  await visitor.turnTo('intentions');
  await visitor.fill('Source', 'audit');
  await visitor.fill('Destination', 'ledger');
  await visitor.press('Check');
  await visitor.sees('GET /reports');
  await checkPage(visitor, 'http-rules');
  await visitor.press('New intention');
  await visitor.fill('Source', 'WEB');
  await visitor.fill('Destination', 'LEDGER');
  await visitor.press('Create');
  await visitor.page.getByRole('cell', { name: 'WEB' }).waitFor();
  assert.equal((await agent.get('/v1/config/service-intentions/ledger')).Name, 'ledger');
  const init = { method: 'DELETE', headers: { 'X-Consul-Token': ROOT } };
  await fetch(`http://${agent.address}/v1/config/service-intentions/ledger`, init);
}
