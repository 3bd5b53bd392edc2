// .NET frameworks. Consul.NET sends no content type, writes every boolean, and gives flags in a
// query no value.
const FLAGS = { TLSSkipVerify: false, GRPCUseTLS: false };

export const dotnetClients = [
  {
    language: '.NET',
    client: 'Steeltoe 4.2.0',
    service: {
      ID: 'fortunes-48213977',
      Name: 'fortunes',
      Tags: [],
      Port: 8080,
      Address: 'DESKTOP-K3J9F2A',
      EnableTagOverride: false,
      Check: { TTL: '30s', ...FLAGS, DeregisterCriticalServiceAfter: '30m0s' },
      Meta: { secure: 'false' },
    },
    heartbeat: ['PUT agent/check/pass/service:fortunes-48213977?note=ttl'],
    lookup: 'health/service/fortunes?passing=1',
    running: [
      ['GET catalog/services'],
      ['GET health/checks/fortunes'],
      ['PUT agent/service/maintenance/fortunes-48213977?enable=true&reason=OUT_OF_SERVICE'],
      ['GET agent/checks'],
      ['PUT agent/service/maintenance/fortunes-48213977?enable=false'],
    ],
    deregister: 'PUT agent/service/deregister/fortunes-48213977',
  },
  {
    language: '.NET',
    client: 'Consul.NET 1.8.0',
    // Applications often name a service after their assembly.
    service: {
      ID: 'Basket.API_10.7.0.32:8080',
      Name: 'Basket.API',
      Tags: ['Basket', 'version-1.0'],
      Port: 8080,
      Address: '10.7.0.32',
      EnableTagOverride: false,
      Checks: [
        {
          Interval: '2s',
          Timeout: '500ms',
          HTTP: 'http://10.7.0.32:8080/health',
          ...FLAGS,
          DeregisterCriticalServiceAfter: '5s',
        },
        { CheckID: 'Basket.API heartbeat', TTL: '1h0m0s', Status: 'critical', ...FLAGS },
      ],
    },
    register: 'PUT agent/service/register?replace-existing-checks=true',
    heartbeat: [
      'PUT agent/check/update/Basket.API%20heartbeat',
      { Status: 'passing', Output: null },
    ],
    lookup: 'health/service/Basket.API?passing=1&consistent',
    running: [['GET agent/services'], ['GET agent/service/Basket.API_10.7.0.32:8080']],
    watch: 'health/service/Basket.API?passing=1&index=<index>&wait=5m0s',
    deregister: 'PUT agent/service/deregister/Basket.API_10.7.0.32:8080',
  },
];
