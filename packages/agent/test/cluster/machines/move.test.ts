import { copyFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { eventually } from '../../../../../test/support/eventually.js';
import { fleetOfThisFile } from './fleet.js';

const fleet = await fleetOfThisFile(123);
const SEGMENT_PORT = 8303;

test('running clients enrol under their names and keep their services, and a stranger with their ids does not', async () => {
  await fleet.init('-shared');
  const hand = (name: string, source: string) => copyFile(fleet.path(source), fleet.path(name));
  await hand('s.json', 'konsul-server-security.json');
  const segments = [{ name: 'alpha', port: SEGMENT_PORT }];
  await fleet.server('server-1', 1, { security_file: fleet.path('s.json'), segments });
  const services = [{ name: 'web', port: 80, token: fleet.token }];
  const names = ['reloaded', 'restarted', 'with.dots'];
  const settingsOf = (name: string) => ({ security_file: fleet.path(`${name}.json`), services });
  const clients = [];
  const instances = () => fleet.call('GET /v1/health/service/web?passing');
  for (const [at, name] of names.entries()) {
    await hand(`${name}.json`, 'konsul-client-security.json');
    const client = await fleet.start(name, at + 2, settingsOf(name));
    await client.logs('this agent has a new certificate');
    await fleet.hasNode(name, at + 2, ['web']);
    clients.push(client);
  }
  const created = async () =>
    (await instances()).map(
      ({ Service }: { Service: { CreateIndex: number } }) => Service.CreateIndex,
    );
  const before = await created();
  await fleet.konsul('secure move konsul-server-security.json');
  await hand('s.json', 'konsul-dc1-server.json');
  await fleet.call('PUT /v1/agent/reload');

  const stranger = await fleet.start('reloaded', 9, {
    segment: 'alpha',
    retry_join: [`${fleet.hostOf(1)}:${SEGMENT_PORT}`],
    node_id: clients[0]?.agent.nodeId,
  });
  await stranger.logs('is the name of the running agent');

  for (const [at, client] of clients.entries()) {
    const name = names[at] ?? '';
    await hand(`${name}.json`, 'konsul-dc1-client.json');
    if (name === 'reloaded') await fleet.call('PUT /v1/agent/reload', { at: 2 });
    else await client.agent.stop();
    const running =
      name === 'reloaded'
        ? client
        : await fleet.start(name, at + 2, { ...settingsOf(name), data: client.data });
    await fleet.call('PUT /v1/kv/a', { at: at + 2 });
    await running.logs('this agent has enrolled');
    expect(running.agent.config.acl.tokens.agent).toBe(await running.token());
    expect(running.lines.join('')).not.toContain('cannot enrol');
  }
  await eventually(async () => expect(await created()).toEqual(before));
  await fleet.hasNode('reloaded', 2, ['web']);
});
