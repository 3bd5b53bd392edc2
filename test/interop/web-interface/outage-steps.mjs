// Steps in which something fails, and the pages must say why.
import assert from 'node:assert/strict';
import { eventually } from '../../support/processes/agent-process.mjs';
import { ROOT } from './cluster.mjs';

/** A text that would run a script if the page treated it as HTML. */
export const MARKUP = '<img src="x" onerror="document.title=1">';
const OUTPUT = 'HTTP GET http://10.0.0.7/health: 503 Service Unavailable';

/** A service turns critical after a global key changed. One click leads from the first page to the cause. */
export async function findCause(visitor, { servers }) {
  const [agent] = servers;
  await visitor.turnTo('now');
  await visitor.sees('No check is critical.');
  const Check = { Name: 'Health page', TTL: '1h', Status: 'passing' };
  for (const server of servers) {
    await server.put('/v1/agent/service/register', { Name: 'web', Port: 80, Check });
  }
  // The catalogue must have the passing checks first, or it would record no change of status.
  await eventually('the catalogue has all instances', async () => {
    assert.equal((await agent.get('/v1/health/service/web?passing')).length, 3);
  });
  await agent.put('/v1/kv/global/web/pool-size', '0');
  await agent.put('/v1/agent/check/update/service:web', { Status: 'critical', Output: OUTPUT });
  await visitor.sees('Possible cause: Global key global/web/pool-size was created');
  await visitor.follow('Service web has failing instances');
  await visitor.seesVerdict('2 of 3 instances count as healthy.');
  await visitor.sees(OUTPUT);
  // This datacenter is in no federation, so it has no history that could undo the change.
  assert.equal(await visitor.page.getByText('konsul global undo').count(), 0);
  await visitor.sees('Health page is critical, was passing');
  await visitor.sees('None applies. The service mesh denies callers that no intention names.');
  assert.deepEqual(
    await visitor.page.locator('main section:not(.explanation) > h2').allTextContents(),
    ['Instances', 'Latest changes Show all', 'Intentions Edit', 'Maintenance'],
  );
  await visitor.takePicture('web-service');
  await visitor.turnTo('intentions');
  await visitor.sees('There is no intention. The service mesh denies callers');
}

/** Markup in the names and the output of a check stays text, on every page that shows them. */
export async function showMarkup(visitor, { servers: [agent] }) {
  const Check = { Name: MARKUP, TTL: '1h', Status: 'passing' };
  await agent.put('/v1/agent/service/register', { ID: 'odd', Name: MARKUP, Check });
  await agent.put('/v1/agent/check/update/service:odd', { Status: 'critical', Output: MARKUP });
  for (const view of [
    'now',
    'changes',
    'nodes/server-1',
    `services/${encodeURIComponent(MARKUP)}`,
  ]) {
    await visitor.turnTo(view);
    await visitor.sees(MARKUP);
    assert.equal(await visitor.page.locator('img').count(), 0);
  }
  await agent.put('/v1/agent/service/deregister/odd');
  await visitor.sees('Callers get no address');
  await visitor.sees('lost its last instance');
  await agent.put('/v1/agent/service/register', { ID: 'odd', Name: MARKUP });
  await visitor.page.locator('.changes li').first().getByText('has an instance again').waitFor();
  await agent.put('/v1/agent/service/deregister/odd');
}

/** An agent with an old certificate joins; the first page warns of it. */
export async function noticeCertificate(visitor, { client }) {
  await client.start();
  await visitor.turnTo('now');
  await visitor.sees('A certificate of edge-1 expires in 3 days');
}

/** A node dies. The page explains why it is unhealthy, and the visitor removes it. */
export async function loseNode(visitor, { client }) {
  await visitor.turnTo('now');
  await client.stop('SIGKILL');
  await visitor.follow('Node edge-1 is down');
  await visitor.page.locator('.explanation').getByText('nothing listens on its port').waitFor();
  await visitor.confirm('Remove this node');
  await visitor.sees('No node of this name is visible.');
}

/**
 * Another datacenter is reachable, and then its server dies. The map view gives the reason, and the
 * changes view says when the link broke.
 */
export async function loseDatacenter(visitor, { far }) {
  await visitor.turnTo('map');
  await visitor.sees('dc1 reaches 2 of 2 other datacenters.');
  await visitor.sees(/dc2 last answered .* ago/);
  await visitor.sees('can lose 1 of 3 servers');
  await far[0].stop('SIGKILL');
  await visitor.sees('dc2 is not reached');
  await visitor.page.locator('.explanation').getByText('nothing listens on its port').waitFor();
  await visitor.takePicture('web-lost-datacenter');
  await visitor.turnTo('changes');
  await visitor.sees('The link to dc2 broke');
  await visitor.takePicture('web-changes');
  await visitor.turnTo('servers');
  await visitor.sees('How they see each other');
  await visitor.takePicture('web-servers');
}

/**
 * Two of three servers die. The remaining server's page says so and says what to do, and keys can
 * still be read.
 */
export async function loseMajority(visitor, { servers: [, ...others] }) {
  await visitor.turnTo('now');
  await visitor.sees('survives the loss of 1 server.');
  await Promise.all(others.map((agent) => agent.stop('SIGKILL')));
  await visitor.sees('Start these servers again: server-2, server-3.');
  await visitor.logIn(ROOT);
  await visitor.page.getByRole('heading', { name: 'Nothing can be written' }).waitFor();
  await visitor.page.locator('.explanation').getByText('server-2 refuses connections').waitFor();
  await visitor.takePicture('web-now');
  await visitor.turnTo('servers');
  await visitor.sees('cannot be asked');
  await visitor.follow('cannot be asked');
  // The node's check is critical only if a leader has had the time to record the failure.
  await visitor.sees(/This node (is down|does not answer)\./);
  await visitor.turnTo('keys/motd');
  await visitor.sees('There is no leader.');
  await visitor.sees('the last word');
}

/** The agent itself dies. Its page must not present the last state as the present one. */
export async function loseOwnAgent(visitor, { servers: [agent] }) {
  await visitor.turnTo('now');
  await agent.stop('SIGKILL');
  await visitor.sees('The state is unknown');
  await visitor.sees('The agent cannot be reached.');
}
