// Python libraries. They write most keys in lower case.
const REQUESTS = {
  language: 'Python',
  headers: { 'Accept-Encoding': 'gzip, deflate', Accept: '*/*' },
};

export const pythonClients = [
  {
    ...REQUESTS,
    client: 'python-consul 1.1.0',
    // It has no token for heartbeats and deregistrations.
    tokenIn: 'none',
    service: {
      name: 'flask_app',
      id: 'flask_app@10.7.0.41',
      address: '10.7.0.41',
      port: 5000,
      tags: ['v1'],
      check: { ttl: '30s' },
    },
    heartbeat: ['PUT agent/check/pass/service:flask_app%4010.7.0.41?note=all+is+well'],
    lookup: 'health/service/flask_app?passing=1',
    running: [
      ['GET catalog/service/flask_app?stale=1'],
      // Python's booleans begin with a capital.
      ['PUT agent/service/maintenance/flask_app%4010.7.0.41?enable=True&reason=new+release'],
      ['GET agent/checks'],
      ['PUT agent/service/maintenance/flask_app%4010.7.0.41?enable=False'],
    ],
    watch: 'health/service/flask_app?index=<index>&wait=30s&passing=1',
    deregister: 'PUT agent/service/deregister/flask_app%4010.7.0.41',
  },
  {
    ...REQUESTS,
    client: 'py-consul 1.9.0',
    service: {
      name: 'ranker',
      enabletagoverride: true,
      id: 'ranker-1',
      address: '10.7.0.42',
      port: 8080,
      tags: ['gpu', 'v2'],
      meta: { model: 'größe-7' },
      checks: [
        {
          http: 'http://10.7.0.42:8080/health',
          interval: '2s',
          DeregisterCriticalServiceAfter: '1m',
          header: { 'x-probe': ['1'] },
        },
        { ttl: '30s' },
      ],
      weights: { passing: 5, warning: 1 },
      tagged_addresses: { wan: { address: '192.0.2.42', port: 443 } },
    },
    heartbeat: ['PUT agent/check/pass/service:ranker-1:2'],
    lookup: 'health/service/ranker?passing=1&tag=gpu&tag=v2',
    deregister: 'PUT agent/service/deregister/ranker-1',
  },
  {
    ...REQUESTS,
    client: 'consulate 0.6.0',
    bodyType: 'application/x-www-form-urlencoded; charset=utf-8',
    tokenIn: 'query',
    // It changes state by GET, which Consul has refused since 1.0. So an operator deregisters it.
    service: {
      name: 'mailer',
      port: 8080,
      address: '10.7.0.43',
      check: { HTTP: 'http://10.7.0.43:8080/', interval: '2s' },
    },
    lookup: 'health/service/mailer?passing=',
    running: [
      ['GET agent/check/pass/service:mailer', undefined, 405],
      ['GET agent/service/deregister/mailer', undefined, 405],
    ],
    deregister: 'PUT agent/service/deregister/mailer',
  },
];
