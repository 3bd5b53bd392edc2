import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { formatEndpoint } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { freePort } from '../../../../test-support/free-port.js';
import { LocalRig, localConfig } from '../../test/local/local-rig.js';
import { serviceWith } from '../../test/support/definitions.js';
import type { CheckRegistration } from '../config/definitions.js';
import { localNode } from './definitions.js';
import { LocalState } from './local-state.js';
import { isRefusedHere, LoopbackListeners } from './loopback-listeners.js';
import { forgetfulStore } from './persistence.js';
import { checkRecordOf } from './records.js';

const OWNER = { nodeName: 'n1', token: '', origin: 'api' } as const;

function machineWith(check: CheckRegistration, address = '') {
  const { conditions } = new LocalRig();
  const node = localNode(localConfig, 'id-1');
  const state = new LocalState({ node, outputDelayMs: () => 0, unread: forgetfulStore.unread });
  const service = serviceWith({ id: 'web', service: 'web', port: 80, address });
  state.putService({ service, ...OWNER });
  const setStatus = (status: 'passing' | 'critical'): void =>
    state.putCheck(checkRecordOf({ id: 'c', serviceId: 'web', status, ...check }, OWNER), 0);
  setStatus('passing');
  const network = { isRefusing: true, dialled: [] as string[] };
  const listeners = new LoopbackListeners({
    state,
    conditions,
    isRefused: async (endpoint) => {
      network.dialled.push(formatEndpoint(endpoint));
      return network.isRefusing;
    },
  });
  const look = async (): Promise<string[]> => {
    await listeners.look();
    return conditions.list().map(({ name, service }) => `${name} ${service}`);
  };
  return { state, network, setStatus, look };
}

test.each([
  { http: 'http://localhost/health' },
  { http: 'https://[::1]:80/' },
  { tcp: ':80' },
  { grpc: '127.0.0.1:80/web' },
])('a service that passes %j and refuses its address is named', async (check) => {
  const { look, network } = machineWith(check);
  expect(await look()).toEqual(['listens-on-loopback web']);
  expect(network.dialled).toEqual(['10.0.0.1:80']);
});

test('a service that accepts is tried again only after it has failed', async () => {
  const { look, network, setStatus } = machineWith({ tcp: ':80' });
  await look();
  network.isRefusing = false;
  expect([await look(), await look(), network.dialled.length]).toEqual([[], [], 2]);
  network.isRefusing = true;
  setStatus('critical');
  expect(await look()).toEqual([]);
  setStatus('passing');
  expect(await look()).toEqual(['listens-on-loopback web']);
});

test('no connection is opened unless a check on loopback hides the address', async () => {
  const proxied = machineWith({ tcp: ':80' });
  const proxy = { destinationServiceName: 'web', destinationServiceId: '', settings: '' };
  proxied.state.putService({ service: serviceWith({ id: 'p', service: 'p', proxy }), ...OWNER });
  for (const { look, network } of [
    proxied,
    machineWith({ tcp: ':81' }),
    machineWith({ udp: ':80' }),
    machineWith({ tcp: '10.0.0.1:80' }),
    machineWith({ tcp: ':80' }, '127.0.0.1'),
  ]) {
    expect([await look(), network.dialled]).toEqual([[], []]);
  }
});

test('an open port of this machine is told from a closed one', async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  expect(await isRefusedHere(endpoint)).toBe(false);
  await once(server.close(), 'close');
  expect(await isRefusedHere({ ...endpoint, port: await freePort() })).toBe(true);
});
