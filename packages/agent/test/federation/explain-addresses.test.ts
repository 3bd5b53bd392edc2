// If an error fits several causes, `explain` says what has answered at the address.
import { expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { needsMoreAddresses } from '../../../../test/support/more-addresses.js';
import { start, stopAgentsAfterEach, type TestAgent } from './agents.js';
import { createRoot, konsul, startSite } from './tenant-hub.js';

stopAgentsAfterEach();

interface Side {
  readonly server: TestAgent;
  readonly token: string;
}

async function startBoth(isSecured: boolean): Promise<readonly [Side, Side]> {
  const root = await createRoot();
  const side = async (datacenter: string): Promise<Side> =>
    isSecured
      ? await startSite(root, datacenter)
      : { server: await start({ datacenter }), token: '' };
  return await Promise.all([side('dc1'), side('dc2')]);
}

async function createArea({ server, token }: Side, flags: string): Promise<void> {
  await eventually(async () =>
    expect(await konsul(server, token, `operator area create ${flags}`)).toMatchObject({ code: 0 }),
  );
}

function expectOnly({ server, token }: Side, name: string, cause: string): Promise<string> {
  return eventually(async () => {
    const { stdout } = await konsul(server, token, `explain ${name}`);
    expect(stdout.match(/\([a-z-]+\)\.$/gm), stdout).toEqual([`(${cause}).`]);
    return stdout;
  });
}

test.each([false, true])('an area that joins a gossip port; TLS: %s', async (isSecured) => {
  const [dc1, dc2] = await startBoth(isSecured);
  await createArea(dc2, `-peer-datacenter=dc1 -retry-join=${dc1.server.at('serf_lan')}`);
  expect(await expectOnly(dc2, 'dc1', 'handshake-unanswered')).toContain(
    'Check that the port is the server port',
  );
});

test.each([false, true])('an area with a misspelt peer; TLS: %s', async (isSecured) => {
  const [dc1, dc2] = await startBoth(isSecured);
  await createArea(dc1, `-peer-datacenter=dc2 -retry-join=${dc2.server.at('server')}`);
  await createArea(dc2, `-peer-datacenter=dc-1 -retry-join=${dc1.server.at('server')}`);
  for (const name of ['dc-1', 'dc1']) {
    const said = await expectOnly(dc2, name, 'peer-differs');
    expect(said).toContain('names its datacenter "dc1"; the area names "dc-1"');
    expect(said).not.toContain('area create');
  }
  expect(await expectOnly(dc1, 'dc2', 'area-missing')).toContain('compare its spelling');
});

test('a server with serf_wan on a second address is known to run', async (context) => {
  await needsMoreAddresses(context);
  const second = '127.0.179.3';
  const server = await start({ host: '127.0.179.1' });
  const hcl = `serf_wan = "${second}"\nadvertise_addr_wan = "${second}"\nretry_join_wan = ["${server.at('serf_wan')}"]`;
  await start({ datacenter: 'dc2', host: '127.0.179.2', hcl });
  const said = await expectOnly({ server, token: '' }, 'dc2', 'refused');
  expect(said).toContain(`its agent runs, since its gossip port ${second}:`);
  expect(said).not.toContain('Start the agent');
});
