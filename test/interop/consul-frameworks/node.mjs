// Node frameworks. They send through the package `consul`, which escapes ids in paths.
const NPM = { language: 'Node', bodyType: 'application/json; charset=utf-8' };
const NEST_ID = '5f1d7c0e9a3b4c62d8e07a915b3c6f24';

export const nodeClients = [
  {
    ...NPM,
    client: 'consul 2.0.1',
    service: {
      Name: 'chat',
      ID: 'chat/10.7.0.61:3000',
      Tags: ['traefik.http.routers.chat.rule=Host(`chat.example.com`) && PathPrefix(`/ws`)'],
      Meta: { pid: '4711' },
      Address: '10.7.0.61',
      Port: 3000,
      Check: { TTL: '30s', Notes: 'event loop', DeregisterCriticalServiceAfter: '1m' },
    },
    heartbeat: ['PUT agent/check/pass/service%3Achat%2F10.7.0.61%3A3000'],
    lookup: 'health/service/chat?passing=true',
    running: [['GET agent/services'], ['GET agent/checks']],
    watch: 'health/service/chat?passing=true&index=<index>&wait=30s',
    deregister: 'PUT agent/service/deregister/chat%2F10.7.0.61%3A3000',
  },
  {
    ...NPM,
    client: 'NestCloud 0.7.17',
    // The id is a hash of address and port.
    service: {
      Name: 'nest-users',
      ID: NEST_ID,
      Address: '10.7.0.62',
      Port: 8080,
      Check: { HTTP: 'http://10.7.0.62:8080/health', Interval: '2s', Timeout: '1s' },
    },
    lookup: 'health/service/nest-users',
    running: [['GET catalog/services']],
    watch: 'health/service/nest-users?index=<index>&wait=5m',
    deregister: `PUT agent/service/deregister/${NEST_ID}`,
  },
];
