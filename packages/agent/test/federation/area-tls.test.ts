import { areaKey } from '@konsul/area-transport/internal';
import { createConnectionPool, isRpcError } from '@konsul/rpc';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { type Authority, createAuthority } from '../../../../test/support/certificate-authority.js';
import { eventually } from '../../../../test/support/eventually.js';
import { agentPorts } from '../../../../test/support/free-port.js';
import {
  start,
  stopAgentsAfterEach,
  type TestAgent,
  temporaryDirectory,
  tlsFiles,
} from './agents.js';
import { konsul } from './tenant-hub.js';

stopAgentsAfterEach();

let authority: Authority;

beforeAll(async () => {
  authority = await createAuthority('Areas CA');
});

interface End {
  readonly datacenter: string;
  readonly peer: string;
  server: TestAgent;
  restart(): Promise<void>;
}

async function startEnd(datacenter: string, peer: string, hcl: string): Promise<End> {
  const place = { ports: await agentPorts(), directory: await temporaryDirectory() };
  const spec = { name: 'server', datacenter, hcl, ...place };
  const end: End = {
    datacenter,
    peer,
    server: await start(spec),
    async restart() {
      await end.server.stop();
      end.server = await start(spec);
    },
  };
  return end;
}

async function certificateOf(datacenter: string, issuer = authority): Promise<string> {
  return await tlsFiles(await issuer.issue({ dnsName: `server.${datacenter}.consul` }));
}

async function callBothWays(ends: readonly End[]): Promise<void> {
  for (const { server, peer } of ends)
    expect(await server.put(`/v1/kv/a?dc=${peer}`, 1)).toEqual({ status: 200, text: 'true' });
}

/** Links two datacenters without TLS. */
async function link(first: string, second: string): Promise<readonly [End, End]> {
  const ends = await Promise.all([startEnd('dc1', 'dc2', first), startEnd('dc2', 'dc1', second)]);
  for (const { server, peer } of ends) {
    const join = peer === 'dc1' ? ` -retry-join=${ends[0].server.at('server')}` : '';
    const line = `operator area create -peer-datacenter=${peer} -use-tls=false${join}`;
    await eventually(async () => expect(await konsul(server, '', line)).toMatchObject({ code: 0 }));
  }
  await eventually(() => callBothWays(ends));
  return ends;
}

function update({ server, peer }: End, flags: string): ReturnType<typeof konsul> {
  return konsul(server, '', `operator area update -peer-datacenter=${peer} ${flags}`);
}

/** For calls and for gossip, whether an end refuses its peer without TLS. */
async function refusesPlainText({ server, peer }: End): Promise<readonly boolean[]> {
  const pool = createConnectionPool({ identity: { datacenter: peer, nodeName: 'server' } });
  onTestFinished(() => pool.close());
  const to = { host: server.host, port: server.ports.server };
  const routes = [
    ['rpc', ''],
    ['gossip-packet', areaKey('dc1', 'dc2')],
  ] as const;
  return await Promise.all(
    routes.map(([protocol, area]) =>
      pool.open(to, protocol, { area }).then(
        ({ stream }) => {
          stream.destroy();
          return false;
        },
        (error: unknown) => isRpcError(error) && error.refusalCode === 'TLS_REQUIRED',
      ),
    ),
  );
}

test.each([
  ['dial each other', ''],
  ['have one end that only dials', 'dial_only = true\nports { serf_wan = -1 }'],
])(
  'TLS goes on and off at one end after the other, where datacenters %s',
  { timeout: 240_000 },
  async (_, hcl) => {
    const ends = await link(await certificateOf('dc1'), `${await certificateOf('dc2')}\n${hcl}`);
    const [first, second] = ends;
    for (const [end, useTls, restarted] of [
      [first, true, second],
      [second, true, first],
      [first, false, first],
      [second, false, second],
    ] as const) {
      let isChanging = true;
      const load = (async () => {
        while (isChanging) await callBothWays(ends);
      })();
      const change = async (): Promise<void> => {
        expect(await update(end, `-use-tls=${useTls}`)).toMatchObject({ code: 0, stderr: '' });
        await eventually(async () => expect(await refusesPlainText(end)).toEqual([useTls, useTls]));
        for (let count = 0; count < 20; count += 1) await callBothWays(ends);
      };
      await Promise.all([
        load,
        change().finally(() => {
          isChanging = false;
        }),
      ]);
      expect(end.server.log()).not.toContain('network area stopped');
      await restarted.restart();
      await eventually(() => callBothWays(ends));
    }
  },
);

test.each([
  ['has no certificate', async () => '', 'seems not to use TLS'],
  [
    'has another authority',
    async () => certificateOf('dc2', await createAuthority('Other CA')),
    'certificate',
  ],
])('TLS is refused with the order of steps while the other end %s', async (_, hclOf, reason) => {
  const ends = await link(await certificateOf('dc1'), await hclOf());
  const { code, stderr } = await update(ends[0], '-use-tls');
  expect(code).toBe(1);
  expect(stderr).toMatch(new RegExp(`would cut off server of dc2: .*${reason}.*First give`));
  expect(await ends[0].server.get('/v1/operator/area')).toMatchObject([{ UseTLS: false }]);
  await callBothWays(ends);
  expect(await update(ends[0], '-use-tls -force')).toMatchObject({ code: 0 });
  await eventually(async () => expect(await refusesPlainText(ends[0])).toEqual([true, true]));
});

test('a connection in plain text ends if it is older than an area with TLS', async () => {
  const { server } = await startEnd('dc1', 'dc2', await certificateOf('dc1'));
  const pool = createConnectionPool({ identity: { datacenter: 'dc2', nodeName: 'server' } });
  onTestFinished(() => pool.close());
  const { stream } = await pool.open({ host: server.host, port: server.ports.server }, 'rpc');
  let heard = '';
  stream.setHandlers({
    data(bytes) {
      heard += Buffer.from(bytes).toString();
    },
    end: () => stream.destroy(),
    close: () => undefined,
  });
  const line = 'operator area create -peer-datacenter=dc2';
  await eventually(async () => expect(await konsul(server, '', line)).toMatchObject({ code: 0 }));
  await eventually(() => expect(heard).toContain('asked to dial again'));
});

test('calls in plain text are refused once the peer has left the WAN pool', async () => {
  const [own, other] = await link(await certificateOf('dc1'), await certificateOf('dc2'));
  await own.server.put(`/v1/agent/join/${other.server.at('serf_wan')}?wan=1`);
  expect(await update(own, '-use-tls')).toMatchObject({ code: 0 });
  await eventually(async () => expect(await refusesPlainText(own)).toEqual([false, true]));
  await other.server.agent.leave();
  await eventually(async () => expect(await refusesPlainText(own)).toEqual([true, true]));
});

test('TLS goes on while the other end is down, and the command says what it has not checked', async () => {
  const ends = await link(await certificateOf('dc1'), await certificateOf('dc2'));
  await ends[1].server.stop();
  expect((await update(ends[0], '-use-tls')).stdout).toContain(
    'Not checked for TLS: server of dc2',
  );
  await ends[1].restart();
  await eventually(() => callBothWays(ends));
});
