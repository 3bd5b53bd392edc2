// PHP frameworks. `json_encode` escapes every slash, and writes an empty map as an empty list.
const PHP = { language: 'PHP', encode: (body) => JSON.stringify(body).replaceAll('/', '\\/') };

export const phpClients = [
  {
    ...PHP,
    client: 'Hyperf, with service-governance-consul 2.2.33',
    // It numbers its instances by the agent's list, in which it also looks for itself.
    before: [['GET agent/services']],
    service: {
      Name: 'CalculatorService',
      ID: 'CalculatorService-0',
      Address: '10.7.0.51',
      Port: 8080,
      Meta: { Protocol: 'jsonrpc-http' },
      Check: {
        DeregisterCriticalServiceAfter: '90m',
        HTTP: 'http://10.7.0.51:8080/',
        Interval: '1s',
      },
    },
    lookup: 'health/service/CalculatorService',
    running: [['GET agent/services']],
    deregister: 'PUT agent/service/deregister/CalculatorService-0',
  },
  {
    ...PHP,
    client: 'friendsofphp/consul-php-sdk 5.2.0',
    bodyType: 'application/json',
    // The application writes the registration. This one has no address, so it gets its node's.
    service: { Name: 'storefront', Tags: [], Port: 80 },
    starting: [
      [
        'PUT agent/check/register',
        { ID: 'storefront/cron', Name: 'Cron', ServiceID: 'storefront', TTL: '5m' },
      ],
    ],
    heartbeat: ['PUT agent/check/pass/storefront/cron?note=ran%20in%203%20s'],
    lookup: 'health/service/storefront?passing=1',
    running: [
      ['PUT agent/service/register', { Name: 'storefront', Port: '80' }, 400],
      ['PUT agent/service/register', { Name: 'storefront', Port: 80, Meta: [] }, 400],
    ],
    deregister: 'PUT agent/service/deregister/storefront',
  },
  {
    ...PHP,
    client: 'dcarbone/php-consul-api 3.0.0',
    service: {
      ID: 'reports-1',
      Name: 'reports',
      Port: 8080,
      Address: '2001:db8::53',
      Check: { TTL: '30s' },
      Checks: [],
    },
    heartbeat: ['PUT agent/check/update/service:reports-1', { Status: 'passing', Output: 'ok' }],
    lookup: 'health/service/reports?passing=1',
    deregister: 'PUT agent/service/deregister/reports-1',
  },
];
