// Go frameworks. All send through HashiCorp's package `api`, which writes `null` for an unset
// `Check` or `Checks`, sends waits in milliseconds, and gives flags in a query an empty value.
const API = {
  language: 'Go',
  headers: { 'Accept-Encoding': 'gzip' },
  bodyType: 'application/json',
};
const KRATOS_ID = '0d5c3a52-7be1-11ef-8a41-0242ac110002';
const MICRO_ID = 'go.micro.srv.greeter-3f0c9a1e-52d7-4b86-9c11-6e2f8d4a7b30';
const ZERO_ID = 'user.rpc-10.7.0.13-8080';
const ZERO_CHECK = { TTL: '20s', Status: 'passing', DeregisterCriticalServiceAfter: '60s' };
const kratosProbe = (TCP) => ({
  Interval: '10s',
  Timeout: '5s',
  TCP,
  DeregisterCriticalServiceAfter: '600s',
});

export const goClients = [
  {
    ...API,
    client: 'Kratos 3.0.0',
    // Its callers read the endpoints back from the tagged addresses.
    service: {
      ID: KRATOS_ID,
      Name: 'helloworld',
      Tags: ['version='],
      Port: 9000,
      Address: '10.7.0.11',
      TaggedAddresses: {
        grpc: { Address: 'grpc://10.7.0.11:9000', Port: 9000 },
        http: { Address: 'http://10.7.0.11:8080', Port: 8080 },
      },
      Check: null,
      Checks: [
        kratosProbe('10.7.0.11:9000'),
        kratosProbe('10.7.0.11:8080'),
        { CheckID: `service:${KRATOS_ID}`, TTL: '20s', DeregisterCriticalServiceAfter: '600s' },
      ],
    },
    heartbeat: [
      `PUT agent/check/update/service:${KRATOS_ID}`,
      { Status: 'passing', Output: 'pass' },
    ],
    lookup: 'health/service/helloworld?passing=1&wait=55000ms',
    watch: 'health/service/helloworld?index=<index>&passing=1&wait=55000ms',
    deregister: `PUT agent/service/deregister/${KRATOS_ID}`,
  },
  {
    ...API,
    client: 'go-micro 6.10.0',
    // The tags hold metadata, endpoints and the version as compressed JSON in hex.
    service: {
      ID: MICRO_ID,
      Name: 'go.micro.srv.greeter',
      Tags: [`t-789c${'ab56'.repeat(14)}`, `e-789c${'4c8f'.repeat(150)}`, 'v-789cca492c492d2e01'],
      Port: 41_873,
      Address: '10.7.0.12',
      Meta: { broker: 'http', protocol: 'mucp', registry: 'consul', server: 'mucp' },
      Check: { TTL: '1m30s', DeregisterCriticalServiceAfter: '1m35s' },
      Checks: null,
    },
    heartbeat: [`PUT agent/check/pass/service:${MICRO_ID}?note=`],
    lookup: 'health/service/go.micro.srv.greeter?stale=',
    running: [['GET health/checks/go.micro.srv.greeter?stale='], ['GET catalog/services?stale=']],
    watch: 'health/service/go.micro.srv.greeter?index=<index>',
    deregister: `PUT agent/service/deregister/${MICRO_ID}`,
  },
  {
    ...API,
    client: 'go-zero, with zero-contrib at dc194d0',
    service: {
      ID: ZERO_ID,
      Name: 'user.rpc',
      Port: 8080,
      Address: '10.7.0.13',
      Check: null,
      Checks: [{ CheckID: ZERO_ID, ...ZERO_CHECK }],
    },
    // It registers the same check a second time, under another name.
    starting: [
      [
        'PUT agent/check/register',
        { ID: ZERO_ID, Name: 'user.rpc', ServiceID: ZERO_ID, ...ZERO_CHECK },
      ],
    ],
    heartbeat: [`PUT agent/check/update/${ZERO_ID}`, { Status: 'passing', Output: '' }],
    lookup: 'health/service/user.rpc?near=_agent&wait=14000ms',
    watch: 'health/service/user.rpc?index=<index>&near=_agent&wait=14000ms',
    deregister: `PUT agent/service/deregister/${ZERO_ID}`,
  },
  {
    ...API,
    client: 'Kitex, with registry-consul 0.2.0',
    service: {
      ID: 'echo.server:10.7.0.14:8080',
      Name: 'echo.server',
      Tags: ['idc:eu'],
      Port: 8080,
      Address: '10.7.0.14',
      Weights: { Passing: 10, Warning: 10 },
      Check: {
        Interval: '5s',
        Timeout: '5s',
        TCP: '10.7.0.14:8080',
        DeregisterCriticalServiceAfter: '1m',
      },
      Checks: null,
    },
    lookup: 'health/service/echo.server?passing=1',
    deregister: 'PUT agent/service/deregister/echo.server:10.7.0.14:8080',
  },
  {
    ...API,
    client: 'Go kit 0.13.0',
    // The application writes the registration. Its watch asks for the first tag alone.
    service: {
      ID: 'addsvc15',
      Name: 'addsvc',
      Tags: ['prod', 'urlprefix-/add strip=/add'],
      Port: 8080,
      Address: '10.7.0.15',
      Check: {
        Interval: '2s',
        Timeout: '1s',
        HTTP: 'http://10.7.0.15:8080/health',
        Notes: 'Basic health checks',
      },
      Checks: null,
    },
    lookup: 'health/service/addsvc?passing=1&tag=prod',
    watch: 'health/service/addsvc?index=<index>&passing=1&tag=prod',
    deregister: 'PUT agent/service/deregister/addsvc15',
  },
  {
    language: 'Go',
    client: 'Registrator',
    // The id names host, container and port. Labels of the container become metadata.
    before: [['GET status/leader']],
    service: {
      ID: 'docker-1.example.com:shop_syslog.1.x7k:514:udp',
      Name: 'syslog-514',
      Tags: ['udp'],
      Port: 8080,
      Address: '10.7.0.71',
      Meta: { check_http: '/health?full=1', check_initial_status: 'warning', '514_owner': '' },
      Check: {
        Interval: '1s',
        Timeout: '3s',
        HTTP: 'http://10.7.0.71:8080/health?full=1',
        Method: 'HEAD',
        Status: 'warning',
        DeregisterCriticalServiceAfter: '10s',
      },
      Checks: null,
    },
    lookup: 'health/service/syslog-514?passing=1',
    running: [['GET agent/services']],
    deregister: 'PUT agent/service/deregister/docker-1.example.com:shop_syslog.1.x7k:514:udp',
  },
];
