// Java frameworks.
const SPRING_UNSET_CHECK = {
  ...{ Args: null, DockerContainerID: null, Shell: null, Interval: null, TTL: null, HTTP: null },
  ...{ Method: null, Header: null, TCP: null, Timeout: null, DeregisterCriticalServiceAfter: null },
  ...{ TLSSkipVerify: null, Status: null, GRPC: null, GRPCUseTLS: null },
};

const CONSUL_API = {
  language: 'Java',
  headers: { 'Accept-Encoding': 'gzip,deflate' },
  bodyType: 'text/plain; charset=UTF-8',
  tokenIn: 'query',
  // Gson escapes the characters of HTML.
  encode: (body) =>
    JSON.stringify(body).replaceAll(/[<>&=']/g, (one) => `\\u00${one.charCodeAt(0).toString(16)}`),
};
const DUBBO_NAME = 'org.example.shop.CartService';
const DUBBO_PARAMETERS = ['anyhost=true', 'methods=add,remove', 'side=provider', 'version=1.0.0'];

export const javaClients = [
  {
    language: 'Java',
    client: 'Spring Cloud Consul 5.0.2',
    bodyType: 'application/json',
    // Jackson writes every unset field as `null`. The address is the machine's host name.
    service: {
      ID: 'orders-8080',
      Name: 'orders',
      Tags: [],
      Address: 'ORDERS-7F9C.corp.example',
      Meta: { secure: 'false' },
      Port: 8080,
      EnableTagOverride: null,
      Check: { ...SPRING_UNSET_CHECK, TTL: '30s' },
      Checks: null,
    },
    heartbeat: ['PUT agent/check/pass/service:orders-8080'],
    lookup: 'health/service/orders?passing=false',
    running: [
      ['GET status/leader'],
      ['GET catalog/services?wait=2s'],
      ['PUT agent/service/maintenance/orders-8080?enable=true'],
      ['PUT agent/service/maintenance/orders-8080?enable=false'],
      ['PUT agent/check/warn/service:orders-8080'],
    ],
    deregister: 'PUT agent/service/deregister/orders-8080',
  },
  {
    ...CONSUL_API,
    client: 'consul-api 1.4.5, on which Spring Cloud Consul 4 is built',
    service: {
      ID: 'billing-8080',
      Name: 'billing',
      Tags: [],
      Address: '10.7.0.22',
      Meta: { secure: 'false' },
      Port: 8080,
      Check: {
        Interval: '2s',
        HTTP: 'http://10.7.0.22:8080/actuator/health',
        Header: {},
        Timeout: '10s',
      },
    },
    lookup: 'health/service/billing?passing=true',
    running: [['GET agent/services'], ['GET catalog/service/billing']],
    watch: 'health/service/billing?passing=true&wait=55s&index=<index>',
    deregister: 'PUT agent/service/deregister/billing-8080',
  },
  {
    ...CONSUL_API,
    client: 'Dubbo, with dubbo-spi-extensions at 363a805',
    // A service is a Java interface. Its callers read the provider's URL back from the metadata.
    service: {
      ID: 'c41e9a07',
      Name: DUBBO_NAME,
      Tags: [...DUBBO_PARAMETERS, 'dubbo'],
      Address: '10.7.0.25',
      Meta: { url: `dubbo://10.7.0.25:20880/${DUBBO_NAME}?${DUBBO_PARAMETERS.join('&')}` },
      Port: 20_880,
      Check: { TTL: '16s', DeregisterCriticalServiceAfter: '20s' },
    },
    heartbeat: ['PUT agent/check/pass/service:c41e9a07'],
    lookup: `health/service/${DUBBO_NAME}?tag=dubbo&passing=true&wait=60s`,
    watch: `health/service/${DUBBO_NAME}?tag=dubbo&passing=true&wait=60s&index=<index>`,
    deregister: 'PUT agent/service/deregister/c41e9a07',
  },
  {
    language: 'Java',
    client: "kiwiproject's consul-client 1.12.1",
    headers: { 'Accept-Encoding': 'gzip' },
    bodyType: 'application/json; charset=UTF-8',
    tokenIn: 'query',
    // It writes `Id`, and an unset `Optional` as `null`.
    service: {
      ...{ Name: 'ledger', Id: 'ledger-1', Address: '10.7.0.26', Port: 8080 },
      Check: {
        ...{ CheckID: null, Name: null, Args: null, Interval: null, TTL: '30s', HTTP: null },
        ...{ TCP: null, GRPC: null, GRPCUseTLS: null, Timeout: null, Notes: null, Status: null },
        ...{ DeregisterCriticalServiceAfter: null, TLSSkipVerify: null },
        ...{ SuccessBeforePassing: null, FailuresBeforeCritical: null },
      },
      ...{ Checks: [], Tags: [], Meta: {}, EnableTagOverride: null, Weights: null },
    },
    before: [['GET status/leader']],
    heartbeat: ['PUT agent/check/pass/service:ledger-1'],
    lookup: 'health/service/ledger?passing=true',
    running: [['GET agent/services'], ['GET agent/service/ledger-1']],
    deregister: 'PUT agent/service/deregister/ledger-1',
  },
  {
    language: 'Java',
    client: 'Micronaut Discovery Client 4.4.0',
    headers: { Accept: 'application/json' },
    bodyType: 'application/json',
    service: {
      Name: 'inventory',
      Address: '10.7.0.23',
      Port: 8080,
      Tags: ['zone=eu-1'],
      ID: 'inventory:8080',
      Checks: [{ TTL: '25s', Status: 'passing' }],
    },
    heartbeat: ['PUT agent/check/pass/service%3Ainventory%3A8080'],
    lookup: 'health/service/inventory?passing=false',
    running: [
      ['GET catalog/services'],
      ['PUT agent/check/fail/service%3Ainventory%3A8080?note=Disk%20is%20full'],
      ['GET agent/checks'],
    ],
    deregister: 'PUT agent/service/deregister/inventory%3A8080',
  },
  {
    language: 'Java',
    client: 'Vert.x Consul client 5.1.0, on which Quarkus Stork is built',
    // It sends no content type, and a check has all fields, among them `ScriptArgs`.
    service: {
      ID: 'quotes:1',
      Name: 'quotes',
      Tags: null,
      Address: '10.7.0.24',
      Port: 8080,
      Check: {
        ...{ CheckID: null, Name: null, Notes: null, ScriptArgs: null, HTTP: null, Header: null },
        ...{ TLSSkipVerify: false, GRPC: null, Interval: null, TTL: '30s', TCP: null },
      },
    },
    heartbeat: ['PUT agent/check/update/service%3Aquotes%3A1', { Status: 'passing' }],
    lookup: 'health/service/quotes?passing=true&index=0',
    running: [['GET catalog/service/quotes'], ['GET agent/services'], ['GET agent/checks']],
    watch: 'health/service/quotes?wait=10m&passing=true&index=<index>',
    deregister: 'PUT agent/service/deregister/quotes%3A1',
  },
];
