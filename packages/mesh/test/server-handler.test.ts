import { ManualClock } from '@konsul/runtime/testing/internal';
import { describe, expect, test } from 'vitest';
import { freePort } from '../../../test/support/free-port.js';
import { ServerHandler } from '../src/node/server-handler.js';
import { FakeMesh, HOST, startService } from './fake-mesh.js';

const MEMBERS = `agent/members?${new URLSearchParams({ filter: '"wan_gateway" in Tags' })}`;
const [one, two, closed] = [await startService('1'), await startService('2'), await freePort()];
const member = (Name: string, port: number, Status = 1) => ({
  ...{ Name, Addr: HOST, Status },
  Tags: { port: String(port) },
});

async function handlerFor(members: readonly object[]) {
  const mesh = await FakeMesh.create();
  const clock = new ManualClock();
  mesh.agent.set(MEMBERS, members);
  const handler = new ServerHandler(mesh.world(clock), 'DC2');
  /**
   * Opens a connection. Returns its remote port and source datacenter, or the TLS alert code if it
   * is refused.
   */
  const open = async (name: string): Promise<unknown> => {
    const passage = await handler.open(name);
    if ('alert' in passage) return passage.alert.at(-1);
    const { remotePort } = passage.target;
    passage.target.destroy();
    return [remotePort, passage.source];
  };
  return { mesh, clock, open };
}

describe('a connection of a server', () => {
  const members = [member('Ä.1', one.port), member('s2', two.port, 4), member('s3', closed, 4)];

  test.each([
    ['%c3%84.1.server.dc2.from.dc1', [one.port, 'dc1']],
    ['s2.server.dc2.from.dc3', [two.port, 'dc3']],
    ['', [one.port, 'unknown']],
    ['server.dc2.consul', [one.port, 'unknown']],
    ['s3.server.dc2.from.dc1', 80],
    ['s4.server.dc2.from.dc1', 112],
    ['s2.server.dc9.from.dc1', 112],
    ['www.example.com', 112],
  ])('with the name "%s" leads to %j', async (name, expected) => {
    expect(await (await handlerFor(members)).open(name)).toEqual(expected);
  });

  test('is refused while no server has wan_gateway', async () => {
    expect(await (await handlerFor([])).open('')).toBe(49);
  });

  test('passes while the agent lists no server for a moment, and not for longer', async () => {
    const { mesh, clock, open } = await handlerFor(members);
    await open('');
    mesh.agent.set(MEMBERS, []);
    for (const alert of [112, 49]) {
      clock.advanceBy(30_000);
      expect(await open('s4.server.dc2.from.dc1')).toBe(alert);
    }
  });

  test('passes while the agent of the gateway is away', async () => {
    const { mesh, clock, open } = await handlerFor(members);
    await open('');
    mesh.agent.isAway = true;
    clock.advanceBy(60_000);
    expect(await open('s4.server.dc2.from.dc1')).toBe(112);
    expect(await open('')).toEqual([one.port, 'unknown']);
  });
});
