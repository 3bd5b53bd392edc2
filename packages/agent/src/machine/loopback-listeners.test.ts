import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { formatEndpoint } from '@konsul/runtime/internal';
import { expect, test } from 'vitest';
import { freePort } from '../../../../test/support/free-port.js';
import { LocalRig, localConfig } from '../../test/local/local-rig.js';
import { serviceWith } from '../../test/support/definitions.js';
import type { CheckRegistration } from '../config/definitions.js';
import { checkRecordOf } from '../features/data/catalog/local/records.js';
import { localNode } from './definitions.js';
import { LocalState } from './local-state.js';
import { dialHere, isOwnAddress, LoopbackListeners } from './loopback-listeners.js';
import { forgetfulStore } from './persistence.js';

const OWNER = { nodeName: 'n1', token: '', origin: 'api' } as const;

function machineWith(check: CheckRegistration, address = '') {
  const { conditions } = new LocalRig();
  const node = localNode(localConfig, 'id-1');
  const state = new LocalState({ node, outputDelayMs: () => 0, unread: forgetfulStore.unread });
  const register = (id: string, status: 'passing' | 'critical' = 'passing'): void => {
    state.putService({ service: serviceWith({ id, service: id, port: 80, address }), ...OWNER });
    state.putCheck(checkRecordOf({ id, serviceId: id, status, ...check }, OWNER), 0);
  };
  const setStatus = (status: 'passing' | 'critical'): void => register('web', status);
  setStatus('passing');
  /** `dialled` lists the attempts at the registered address. */
  const network = { isRefusing: true, loopback: '127.0.0.1 ::1', dialled: [] as string[] };
  const listeners = new LoopbackListeners({
    state,
    conditions,
    dial: async (endpoint) => {
      if (endpoint.host !== node.address)
        return network.loopback.includes(endpoint.host) ? 'accepted' : 'refused';
      network.dialled.push(formatEndpoint(endpoint));
      return network.isRefusing ? 'refused' : 'accepted';
    },
  });
  const look = async (): Promise<string[]> => {
    await listeners.look();
    return conditions.list().map(({ name, service }) => `${name} ${service}`);
  };
  return { state, network, listeners, register, setStatus, look };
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

test('a service that repeats its registration is not tried again', async () => {
  const { look, network, register } = machineWith({ tcp: ':80' });
  network.isRefusing = false;
  await look();
  register('web');
  await look();
  expect(network.dialled).toHaveLength(1);
});

test('a service that is down before its check notices is not named', async () => {
  const { look, network } = machineWith({ http: 'http://localhost/' });
  network.loopback = '';
  expect(await look()).toEqual([]);
  network.loopback = '::1';
  expect(await look()).toEqual(['listens-on-loopback web']);
});

test('many services are tried over several looks, and none after the stop', async () => {
  const { look, network, listeners, register } = machineWith({ tcp: ':80' });
  for (let count = 1; count < 40; count += 1) register(`web${count}`);
  expect(await look()).toHaveLength(32);
  expect(await look()).toHaveLength(40);
  const looking = look();
  listeners.stop();
  await looking;
  expect(network.dialled).toHaveLength(2 * 32 + 1);
});

test('a host name that looks like a loopback address is not one of this machine', () => {
  const hosts = ['127.0.0.2', '127.0.0.256', '127.0.0.01'];
  expect(hosts.map(isOwnAddress)).toEqual([true, false, false]);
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
  expect(await dialHere(endpoint)).toBe('accepted');
  await once(server.close(), 'close');
  expect(await dialHere({ ...endpoint, port: await freePort() })).toBe('refused');
});
