import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  createNodeDisk,
  createTcpTransport,
  createUdpTransport,
  type DatagramTransport,
  nodeDisk,
  type StreamTransport,
} from '@konsul/runtime/internal';
import {
  createSilentListener,
  datagramTransportContract,
  eventually,
  streamTransportContract,
} from '@konsul/runtime/testing';
import { describe, it } from 'vitest';
import { freeEndpoint } from '../../../../test/support/free-port.js';
import { diskContract } from './disk-contract.js';

const HOST = '127.0.0.1';

describe('UDP on the loopback interface', () => {
  for (const { name, run } of datagramTransportContract) {
    it(name, () =>
      run(() => {
        const transports: DatagramTransport[] = [];
        return {
          create: (port) => {
            const transport = createUdpTransport({ host: HOST, port });
            transports.push(transport);
            return transport;
          },
          until: eventually,
          close: async () => {
            for (const transport of transports) await transport.close();
          },
        };
      }),
    );
  }
});

describe('TCP on the loopback interface', () => {
  for (const { name, run } of streamTransportContract) {
    it(name, () =>
      run(() => {
        const transports: StreamTransport[] = [];
        const closers: (() => Promise<void>)[] = [];
        return {
          create: (port) => {
            const transport = createTcpTransport({ host: HOST, port });
            transports.push(transport);
            return transport;
          },
          refusingEndpoint: freeEndpoint,
          silentEndpoint: async () => {
            const silent = await createSilentListener(HOST);
            closers.push(silent.close);
            return silent.endpoint;
          },
          until: eventually,
          close: async () => {
            for (const transport of transports) await transport.close();
            for (const close of closers) await close();
          },
        };
      }),
    );
  }
});

describe.each([
  ['the file system of the machine', nodeDisk],
  ['the file system of the machine, waited for', createNodeDisk({ waitsForSmallWrites: true })],
])('%s', (_, disk) => {
  for (const { name, run } of diskContract) {
    it(name, () =>
      run(async () => {
        const directory = await mkdtemp(join(tmpdir(), 'konsul-disk-'));
        return {
          disk,
          directory,
          until: eventually,
          close: () => rm(directory, { recursive: true }),
        };
      }),
    );
  }
});
