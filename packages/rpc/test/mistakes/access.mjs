export const mistakes = [
  {
    name: 'any certificate of the CA opens a stream',
    file: 'node/protocol-stream-transport.ts',
    text: 'fromDatacenters = [pool.identity.datacenter]',
    replacement: 'fromDatacenters',
    test: 'test/default-access.test.ts',
  },
  {
    name: 'a handler sees a datacenter that no certificate proves',
    file: 'node/port-listener.ts',
    text: 'hidesUnprovenDatacenter = true',
    replacement: 'hidesUnprovenDatacenter = false',
    test: 'test/default-access.test.ts',
  },
  {
    name: 'a listener ignores peerNames',
    file: 'node/tls-options.ts',
    text: 'peerNames && peer.authorized',
    replacement: 'false',
    test: 'test/default-access.test.ts',
  },
  {
    name: 'a worker keeps sharing its port',
    file: 'node/bound-port.ts',
    text: 'if (!wasExclusive)',
    replacement: 'if (false)',
    test: 'src/node/bound-port.test.ts',
  },
  {
    name: 'a port that other machines reach is open without a choice',
    file: 'node/port-options.ts',
    text: 'tls === undefined && network === undefined',
    replacement: 'false && network === undefined',
    test: 'test/default-access.test.ts',
  },
];
