// Every runbook, typed as the guide prints it, with the operators' token of the guide on access.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, ownCheckout } from '../../support/processes/agent-process.mjs';
import { assertSame, globalContents, keysBelow, localContents } from './contents.mjs';
import { tokenWith, writeKeys } from './data.mjs';
import { resolverAt } from './reads.mjs';
import { undoWrongApply, WRONG_APPLY } from './wrong-apply.mjs';

const guide = (name) => readFileSync(join(ownCheckout, 'docs/guides', name), 'utf8');

/** The blocks of commands below each heading, and whether each is repeated until it succeeds. */
function readRunbooks() {
  const sections = guide('disasters.md').split(/^## /m).slice(1);
  const blocksIn = (text) =>
    [...text.matchAll(/(.*)\n\n```sh\n([^`]*)```/g)].map(([, where, commands]) => ({
      isRepeated: where.includes('repeated until the exit code is 0'),
      lines: commands
        .trim()
        .split(/\n| && /)
        .map((line) => line.replace(/^konsul /, '')),
    }));
  const runbooks = sections.map((text) => [text.split('\n')[0], blocksIn(text)]);
  return new Map(runbooks.filter(([, blocks]) => blocks.length > 0));
}

function operatorsRules() {
  return /## A token for operators[^`]*(?:`[^`]+`[^`]*)*?```hcl\n([^`]*)```/.exec(
    guide('access.md'),
  )[1];
}

/** The disasters, in an order in which each begins where the last one has ended. */
function disasters(fleet, follow) {
  const { dc1, dc2, dc3 } = fleet;
  const roleOf = async ({ server }) => (await server.get('operator/federation')).Role;
  const agree = async (one, ...others) => {
    const expected = await globalContents(one.server);
    for (const { server } of others) assertSame(await globalContents(server), expected);
  };
  const reconcile = ({ server }) =>
    eventually('the datacenters agree', () => server.konsul('cluster reconcile -yes'));
  let unreplicated;
  return {
    async 'Global keys were deleted by mistake'() {
      const before = await keysBelow(dc1.client, 'global/app/');
      await dc1.client.konsul('backup create -file=dc1.tgz');
      await dc2.client.konsul('kv delete -recurse global/app/');
      assert.match(await follow(dc1.client), /Restored keys: 1000/);
      assertSame(await keysBelow(dc1.client, 'global/app/'), before);
    },

    [WRONG_APPLY]: () =>
      undoWrongApply(dc1.client, [dc2.client], () => follow(dc1.client, dc1.client)),

    async 'A datacenter was cut off for long'() {
      await dc3.killServers();
      await dc1.client.ok('DELETE kv/global/classified/1?recurse');
      await writeKeys(dc1.client, 'global/meanwhile/', 1000);
      await dc3.startServers();
      await follow(dc3.server);
      await agree(dc1, dc2, dc3);
    },

    async 'The primary is lost'() {
      await Promise.all([dc2.killServers(), dc3.killServers()]);
      await writeKeys(dc1.client, 'global/unreplicated/', 1500);
      await dc1.client.konsul('intention create -deny late echo');
      await dc1.client.konsul('acl policy create -name=unreplicated');
      unreplicated = await globalContents(dc1.client);
      await dc1.killServers();
      await Promise.all([dc2.startServers(), dc3.startServers()]);
      await eventually('dc2 reaches dc3', () => dc2.client.get('status/leader?dc=dc3'));
      await follow(dc2.client);
      assert.equal(await roleOf(dc2), 'primary');
      assert.equal(await dc2.client.statusOf('kv/global/unreplicated/1'), 404);
      await eventually('dc3 follows', () => dc3.server.ok('PUT kv/global/promoted', 'yes'));
      await dc2.client.ok('DELETE kv/global/promoted');
    },

    async 'Two datacenters take global writes'() {
      await dc1.startServers();
      await follow(dc1.client);
      assert.equal(await roleOf(dc1), 'secondary');
      await agree(dc2, dc1, dc3);
    },

    async 'The old primary returns'() {
      // The denial needs no write-back.
      const denial = await dc2.client.get('connect/intentions/exact?source=late&destination=echo');
      assert.equal(denial.Action, 'deny');
      assert.match(await follow(dc1.client), /Written back: 1501\. Left alone: 0\./);
      assertSame(await globalContents(dc2.client), unreplicated);
      assert.deepEqual(await dc1.client.get('operator/federation/set-aside'), []);
    },

    async 'Move the primary on purpose'() {
      assert.doesNotMatch(await follow(dc2.client), /There is no route from/);
      assert.equal(await roleOf(dc1), 'primary');
      await reconcile(dc1);
      assertSame(await globalContents(dc3.server), unreplicated);
    },

    async 'All servers of a datacenter are lost'() {
      await writeKeys(dc3.server, 'own/', 1000);
      const before = await localContents(dc3.server);
      await dc3.server.konsul('backup create -file=dc3.tgz');
      await dc3.destroyServers();
      await dc1.client.ok('PUT kv/global/since-backup', 'stays');
      await dc3.startServers();
      await follow(dc3.server, dc3.server);
      assertSame(await localContents(dc3.server), before);
      await agree(dc1, dc3);
      const ofDc3 = async () =>
        (await dc1.client.json('datacenter clusters')).filter((one) => one.Datacenter === 'dc3');
      const [lost, restored] = await ofDc3();
      assert.deepEqual([lost.Status, restored.Status], ['replaced', 'admitted']);
      await dc1.client.konsul(`datacenter admit -yes dc3 ${restored.ID}`);
      await eventually('the lost cluster is rejected', async () =>
        assert.equal((await ofDc3())[0].Status, 'rejected'),
      );
    },

    async 'Most servers of a datacenter are lost'() {
      const before = await localContents(dc1.client);
      const survivor = await dc1.leader();
      const lost = dc1.servers.filter((server) => server !== survivor);
      await Promise.all(lost.map((server) => server.stop('SIGKILL')));
      fleet.reconnect();
      const caller = fleet.callerAt(survivor);
      await eventually('the others have failed', () =>
        caller.run('cluster recover').then(({ code }) => assert.equal(code, 2)),
      );
      await follow(caller);
      fleet.reconnect();
      await eventually('it leads alone', async () => {
        assert.deepEqual(await caller.get('status/peers'), [`${survivor.host}:8300`]);
        assertSame(await localContents(dc1.client), before);
      });
      // A replica has no vote, so its end cannot cost the quorum.
      const joined = dc1.newAgent('server', 4, { retry_join: [survivor.host], read_replica: true });
      await joined.start();
      const peers = async () =>
        (await caller.get('operator/raft/configuration')).Servers.map(({ Node }) => Node);
      // The leader adds a living server again at the next event of the gossip pool.
      await eventually('a new server joins, and is removed', async () => {
        assert.ok((await peers()).includes(joined.name));
        await caller.konsul(`operator raft remove-peer -address=${joined.host}:8300`);
        assert.deepEqual(await peers(), [survivor.name]);
      });
      await joined.stop('SIGKILL');
    },

    async 'A datacenter is rebuilt under another name'() {
      const all = await eventually('dc1 answers', () => localContents(dc1.client));
      // Machines belong to their datacenter, so its backup gives no other one their tokens.
      const ids = (await dc1.client.get('operator/machines')).map(({ AccessorID }) => AccessorID);
      const before = all.filter((line) => !ids.includes(line.split(' ')[1]));
      await dc1.client.konsul('backup create -file=dc1.tgz');
      await Promise.all([dc1.destroyServers(), dc1.clientAgent.stop('SIGKILL')]);
      await dc2.client.konsul('datacenter promote -yes');
      await dc2.client.ok('PUT kv/global/since-backup', 'newer');
      const dc4 = fleet.datacenter(4, { primary: 'dc2' });
      await dc4.startServers();
      for (const other of [dc2, dc3]) await dc4.linkWith(other);
      await eventually('dc4 has the global data', async () =>
        assert.equal((await dc4.server.get('operator/federation')).State, 'level'),
      );
      await follow(dc2.client);
      assert.deepEqual((await dc4.server.get('operator/federation')).Members, [
        'dc2',
        'dc3',
        'dc4',
      ]);
      assert.equal(await roleOf(dc4), 'primary');
      assertSame(await localContents(dc4.server), before);
      assert.equal(await dc4.server.get('kv/global/since-backup?raw'), 'newer');
      await dc4.server.konsul('acl set-agent-token dns', fleet.narrowToken);
      const [{ name }] = await resolverAt(dc4.server).resolveSrv('open-svc-1.service.consul');
      assert.match(name, /\.node\.dc4\.consul$/);
      await eventually('the others follow', () => agree(dc4, dc2, dc3));
    },
  };
}

export async function runbookCases(fleet, check) {
  const { dc1, dc2 } = fleet;
  const runbooks = readRunbooks();
  const rules = `${operatorsRules()}key_prefix "global/" { policy = "write" }`;
  const operators = await tokenWith(dc1.client, 'operators', operatorsRules());
  const restorers = await tokenWith(dc1.client, 'restorers', rules);
  const tokenFor = (line) => {
    // New servers know no token but that of their security file.
    if (line.endsWith('dc3.tgz')) return fleet.token;
    if (line.includes('-global=')) return fleet.token;
    return line.includes('-prefix=') ? restorers : operators;
  };
  // The examples of the guide have three datacenters.
  const dc3 = fleet.datacenter(3, { primary: 'dc2' });
  await dc3.startServers();
  for (const other of [dc1, dc2]) await dc3.linkWith(other);
  await dc3.server.konsul('datacenter federate -primary=dc1 -yes');
  await eventually('dc3 has the global data', () => dc1.client.konsul('cluster reconcile -yes'));

  let heading;
  /** Types each block of the present runbook at one of the callers. @returns all output. */
  const follow = async (...callers) => {
    const blocks = runbooks.get(heading);
    assert.equal(blocks.length, callers.length);
    let output = '';
    for (const [at, { lines, isRepeated }] of blocks.entries()) {
      for (const line of lines) {
        const run = () => callers[at].withToken(tokenFor(line)).konsul(line);
        output += await (isRepeated ? eventually(line, run) : run());
      }
    }
    return output;
  };
  const cases = disasters(fleet, follow);
  assert.deepEqual(Object.keys(cases).sort(), [...runbooks.keys()].sort(), 'a runbook has no case');
  for (heading of Object.keys(cases)) if (!(await check(heading, cases[heading]))) return;
}
