// A datacenter that has grown beyond its `bootstrap_expect`, so that autopilot removes a dead server.
import assert from 'node:assert/strict';
import { eventually } from '../../support/processes/agent-process.mjs';
import { createClosedFederation } from './closed-federation.mjs';
import { checkPage } from './page-steps.mjs';

export function createShrinkable(directory) {
  return createClosedFederation(directory, { frankfurt: 3 }, { autopilot: { min_quorum: 1 } });
}

/** The first page names a crashed server and its service, until the visitor removes the node. */
export async function loseServer(visitor, { servers: [agent, , doomed] }) {
  await doomed.put('/v1/agent/service/register', { Name: 'billing', Port: 80 });
  await eventually('the catalog has the service', async () => {
    assert.equal((await agent.get('/v1/catalog/service/billing')).length, 1);
  });
  await visitor.turnTo('now');
  await visitor.sees('3 of 3 servers healthy');
  await doomed.stop('SIGKILL');
  await visitor.sees('It had the only instance of billing.');
  await visitor.sees('2 of 3 servers healthy');
  await checkPage(visitor, 'lost-server');
  await visitor.follow('Server frankfurt-3 is down');
  await visitor.confirm('Remove this node');
  await visitor.turnTo('now');
  await visitor.sees('2 of 2 servers healthy');
}

/** An open page of a key hears of the loss of the leader, although its blocking query goes on. */
export async function loseLeader(visitor, { servers: [agent, other] }) {
  await eventually('the key is written', () => agent.put('/v1/kv/motd', 'hello'));
  await visitor.turnTo('keys/motd');
  await other.stop('SIGKILL');
  const notice = visitor.page.getByText('There is no leader.');
  const leaderIs = (isKnown) => async () =>
    assert.equal((await agent.get('/v1/status/leader')) !== '', isKnown);
  await eventually('the leader is lost', leaderIs(false));
  await notice.waitFor({ timeout: 15_000 });
  await other.start();
  await eventually('there is a leader', leaderIs(true));
  await notice.waitFor({ state: 'detached', timeout: 15_000 });
}
