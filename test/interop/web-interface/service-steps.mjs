// Steps with services in a closed federation: why one is red, what it is, and where it runs.
import assert from 'node:assert/strict';
import { AgentProcess, eventually } from '../../support/processes/agent-process.mjs';
import { createClosedFederation } from './closed-federation.mjs';
import { ROOT } from './cluster.mjs';
import { checkPage, checkView } from './page-steps.mjs';

const READ_MS_MAX = 10_000;
const REGISTER = '/v1/agent/service/register';

/** The closed federation, with a client agent in its primary datacenter. */
export function createWithClient(directory) {
  const federation = createClosedFederation(directory, { frankfurt: 1, oregon: 1, singapore: 1 });
  const client = new AgentProcess({
    ...{ directory, name: 'app-1', host: '127.0.45.91', token: ROOT },
    flags: ['-datacenter=frankfurt'],
    config: {
      acl: { enabled: true, default_policy: 'deny', tokens: { agent: ROOT } },
      retry_join: [federation.servers[0].host],
    },
  });
  return {
    ...federation,
    client,
    start: () => federation.start().then(() => client.start()),
    stop: () => Promise.all([federation.stop(), client.stop('SIGKILL')]),
  };
}

/**
 * A service is registered with a wrong port, just after a global key changed. The first page leads
 * to the reason in time, and does not blame the key, because the check never passed.
 */
export async function findWrongPort(visitor, { servers: [server], client }) {
  await visitor.turnTo('now');
  await server.put('/v1/kv/global/motd', 'hello');
  await eventually('the client has a server', () => client.get('/v1/catalog/nodes'));
  const beganAtMs = performance.now();
  const Check = { Name: 'Port', TCP: `${client.host}:8089`, Interval: '1s' };
  await client.put(REGISTER, { Name: 'billing', Port: 8089, Check });
  await visitor.follow('Service billing is down');
  await visitor.sees('The only instance fails.');
  await visitor.sees(/127\.0\.45\.91:8089.*refused/);
  await visitor.sees('Start billing, or correct the port in its definition.');
  const tookMs = performance.now() - beganAtMs;
  console.log(`    the reason was read ${(tookMs / 1000).toFixed(1)} s after the registration`);
  assert(tookMs < READ_MS_MAX);
  for (const view of ['services/billing', 'now']) {
    await checkView(visitor, view);
    assert.equal(await visitor.page.getByText('Possible cause').count(), 0);
  }
}

/** A service whose proxy does not run is red in the list and on its page, as in `konsul explain`. */
export async function findStoppedProxy(visitor, { client }) {
  await client.put(REGISTER, { Name: 'db', Port: 5432, Connect: { SidecarService: {} } });
  await visitor.turnTo('services');
  await visitor.follow('no proxy works');
  await visitor.sees('The only instance counts as healthy, but its proxy fails.');
  await visitor.sees('konsul connect proxy -sidecar-for');
}

/** A service's page shows what it is and whom it talks to, and the list finds it by its tag. */
export async function readService(visitor, { servers: [server], client }) {
  const Upstreams = [{ DestinationName: 'db', LocalBindPort: 9191 }];
  const Check = { TTL: '1h', Status: 'passing' };
  const Connect = { SidecarService: { Proxy: { Upstreams }, Check } };
  const web = { Name: 'web', Port: 80, Connect };
  await server.put(REGISTER, { ...web, Tags: ['public'], Meta: { team: 'shop', release: '1.4' } });
  await client.put(REGISTER, {
    ...web,
    Tags: ['public', 'canary'],
    Meta: { team: 'shop', release: '1.5' },
  });
  // No proxy runs here. Their heartbeats keep the agents from reporting them as absent.
  for (const agent of [server, client]) await agent.put('/v1/agent/sidecar/web-sidecar-proxy');
  await server.put('/v1/connect/intentions/exact?source=web&destination=db', { Action: 'allow' });
  await server.put('/v1/connect/intentions/exact?source=*&destination=web', { Action: 'deny' });
  await visitor.turnTo('services/web');
  await visitor.seesVerdict('Both instances count as healthy.');
  for (const text of ['canary (1 of 2)', 'shop', '1.5 (1 of 2)', 'through 127.0.0.1:9191'])
    await visitor.sees(text);
  await visitor.sees(/web → db\s*allow/);
  await visitor.sees(/\* → web\s*deny/);
  await checkPage(visitor, 'services-web');
  await visitor.page.getByRole('button', { name: 'Try connections' }).click();
  await visitor.sees('no connection from this agent succeeded');
  await checkView(visitor, 'services');
  await visitor.fill('Search services', 'tag:canary');
  const names = visitor.page.locator('tbody td:first-child');
  await eventually('the search has narrowed the list', async () => {
    assert.deepEqual(await names.allTextContents(), ['web', 'web-sidecar-proxy']);
  });
}

/** The page switches maintenance on its agent's node, and gives the command for other nodes. */
export async function switchMaintenance(visitor, { servers: [server], client }) {
  const servingNodes = async () =>
    (await server.get('/v1/health/service/web?passing')).map(({ Node }) => Node.Node);
  await visitor.turnTo('services/web');
  await visitor.fill('Reason', 'new disk');
  await visitor.press('Begin maintenance');
  await visitor.sees('web on frankfurt-1 is in maintenance');
  await visitor.sees('Reason: new disk');
  assert.deepEqual(await servingNodes(), ['app-1']);
  await checkPage(visitor, 'services-maintenance');
  await visitor.press('End maintenance');
  await visitor.sees('web on frankfurt-1 is not in maintenance');
  assert.equal((await servingNodes()).length, 2);

  await visitor.page.getByLabel('Instance for maintenance').selectOption('web on app-1');
  await visitor.sees('konsul maint -enable -service=web');
  assert.equal(await visitor.page.getByRole('button', { name: 'maintenance' }).count(), 0);
  await client.put('/v1/agent/service/maintenance/web?enable=true');
  await visitor.sees('konsul maint -disable -service=web');
  await client.put('/v1/agent/service/maintenance/web?enable=false');

  await visitor.turnTo('nodes/frankfurt-1');
  await visitor.press('Begin maintenance');
  await visitor.sees('This node is in maintenance.');
  await visitor.press('End maintenance');
  await visitor.seesVerdict('This node counts as healthy.');
  await checkView(visitor, 'nodes/app-1');
}

/** The map marks the primary, and one list has the services of all datacenters that answer. */
export async function surveyFederation(visitor, { servers: [, oregon, singapore] }) {
  await oregon.put(REGISTER, { Name: 'web', Tags: ['public'] });
  await singapore.put(REGISTER, { Name: 'search', Tags: ['internal'] });
  await visitor.turnTo('map');
  const box = (name) => visitor.page.locator('.map .box', { hasText: name });
  await box('frankfurt').getByText('primary').waitFor();
  await box('oregon').getByText('in sync').waitFor();
  await box('oregon').getByText('can lose 0 of 1 server').waitFor();
  assert.equal(await visitor.page.locator('.map .badge').count(), 1);
  await checkPage(visitor, 'map');

  await visitor.follow('Show their services');
  await visitor.sees(/frankfurt 2\/2\s*oregon 1\/1/);
  await visitor.page.getByRole('button', { name: 'internal' }).waitFor();
  await checkPage(visitor, 'all-services');
  await visitor.press('internal');
  await visitor.follow('singapore 1/1');
  await visitor.seesVerdict('The only instance counts as healthy.');
  assert.equal(await visitor.page.getByRole('button', { name: 'maintenance' }).count(), 0);
  await visitor.visit('frankfurt');
  await singapore.stop('SIGKILL');
  await visitor.turnTo('all-services');
  await visitor.follow('singapore does not answer.');
  await visitor.sees('singapore is not reached');
  await visitor.sees('nothing listens on its port');
  await checkPage(visitor, 'map-lost');
}

/** A token without operator:read gets the verdict, and is told when it may not begin maintenance. */
export async function readAsDeveloper(visitor, { servers: [server] }) {
  const Rules = 'service_prefix "" { policy = "read" }\nnode_prefix "" { policy = "read" }';
  await server.put('/v1/acl/policy', { Name: 'reader', Rules });
  const token = await server.put('/v1/acl/token', { Policies: [{ Name: 'reader' }] });
  await visitor.logIn(JSON.parse(token).SecretID);
  await visitor.turnTo('services/billing');
  await visitor.sees('The only instance fails.');
  await visitor.sees('correct the port in its definition.');
  await visitor.turnTo('services/web');
  await visitor.sees('Your token may not change its maintenance.');
  assert.equal(await visitor.page.getByRole('button', { name: 'maintenance' }).count(), 0);
}

/** A token without node:read sees no instance, and the page does not take that for an outage. */
export async function readWithoutNodes(visitor, { servers: [server] }) {
  const Rules = 'service_prefix "" { policy = "read" }';
  await server.put('/v1/acl/policy', { Name: 'services', Rules });
  const token = await server.put('/v1/acl/token', { Policies: [{ Name: 'services' }] });
  await visitor.logIn(JSON.parse(token).SecretID);
  await visitor.turnTo('services/web');
  await visitor.sees('web cannot be judged with this token');
  await checkPage(visitor, 'services-hidden');
  assert.equal(await visitor.page.getByText('Callers get no address').count(), 0);
}
