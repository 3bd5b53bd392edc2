// Clients in Erlang, Rust, C++ and Ruby, which also take locks.
const locking = (prefix) =>
  `key_prefix "${prefix}" { policy = "write" }\nsession_prefix "" { policy = "write" }`;
const STARTUP_LOCK = 'kv/rabbitmq/orders/startup_lock';

export const otherClients = [
  {
    language: 'Erlang',
    client: "RabbitMQ's peer discovery",
    bodyType: 'application/json',
    rules: locking('rabbitmq/'),
    // A node holds a lock while it looks for its peers and registers.
    before: [
      ['PUT session/create', { Name: 'rabbit@mq-1', TTL: '30s' }],
      [`PUT ${STARTUP_LOCK}?acquire=<session>`],
      [`GET ${STARTUP_LOCK}`],
      ['GET health/service/rabbitmq?passing&tag=orders'],
    ],
    service: {
      ID: 'rabbitmq:mq-1',
      Name: 'rabbitmq',
      Address: 'mq-1',
      Port: 5672,
      Check: {
        Notes: 'TTL check of the peer discovery',
        TTL: '30s',
        Status: 'passing',
        DeregisterCriticalServiceAfter: '90s',
      },
      Tags: ['orders'],
      meta: { cluster: 'orders', zone: 'a' },
    },
    heartbeat: ['PUT agent/check/pass/service%3Arabbitmq%3Amq-1'],
    lookup: 'health/service/rabbitmq?passing&tag=orders',
    running: [['PUT session/renew/<session>'], [`PUT ${STARTUP_LOCK}?release=<session>`]],
    deregister: 'PUT agent/service/deregister/rabbitmq%3Amq-1',
  },
  {
    language: 'Rust',
    client: 'rs-consul',
    rules: `${locking('matches/')}\nnode "game-7" { policy = "write" }`,
    // It registers in the catalog only, and sends `recurse=false` with each read and deletion of a key.
    register: 'PUT catalog/register',
    service: { ID: 'match-1', Name: 'match', Port: 7777, Tags: ['eu'] },
    registration: {
      Node: 'game-7',
      Address: '10.7.0.72',
      TaggedAddresses: { public: '203.0.113.7:7777' },
      Service: { ID: 'match-1', Service: 'match', Tags: ['eu'], Port: 7777 },
      Checks: [
        {
          Node: 'game-7',
          CheckID: 'match-1-up',
          Name: 'up',
          Status: 'passing',
          ServiceID: 'match-1',
          Definition: { tcp: '10.7.0.72:9000', interval: '10s' },
        },
      ],
    },
    lookup: 'health/service/match?passing=true',
    running: [
      ['GET health/service/match?passing=false&near=_agent'],
      ['GET catalog/services'],
      ['PUT session/create?&dc=dc1', { LockDelay: '1s', Behavior: 'release', TTL: '10s' }],
      ['PUT kv/matches/1?acquire=<session>&dc=dc1', 'game-7'],
      ['PUT kv/matches/10?flags=4294967296&cas=0', 'game-8'],
      ['GET kv/matches/1?recurse=false&index=0'],
      ['PUT kv/matches/1?release=<session>', 'game-7'],
      ['DELETE kv/matches/1?recurse=false'],
      ['GET kv/matches/10?recurse=false&consistent', undefined, 404],
    ],
    watch: 'health/service/match?passing=true&index=<index>&wait=30s',
    deregister: ['PUT catalog/deregister', { Node: 'game-7', ServiceID: 'match-1' }],
  },
  {
    language: 'C++',
    client: 'ppconsul',
    rules: locking('ticker/'),
    // It sends unset strings and maps as empty ones, and durations in milliseconds.
    service: {
      Address: '',
      Check: { Notes: '', ttl: '30000ms' },
      ID: 'ticker',
      Meta: {},
      Name: 'ticker',
      Port: 9876,
      Tags: [],
    },
    heartbeat: ['PUT agent/check/pass/service%3Aticker?note='],
    lookup: 'health/service/ticker?passing=1',
    running: [
      ['GET agent/checks'],
      ['GET health/checks/ticker'],
      ['GET health/state/unknown'],
      ['PUT session/create', { Behavior: 'delete', LockDelay: '0s', TTL: '0s' }],
      ['PUT kv/ticker%2Fleader?acquire=<session>', 'ticker'],
      ['GET kv/ticker%2Fleader'],
      ['PUT session/destroy/<session>'],
      ['GET kv/ticker%2Fleader', undefined, 404],
    ],
    watch: 'health/service/ticker?passing=1&wait=30000ms&index=<index>',
    deregister: 'PUT agent/service/deregister/ticker',
  },
  {
    language: 'Ruby',
    client: 'Diplomat',
    bodyType: 'application/json',
    rules: locking('postbox/'),
    // The application writes the registration, with the lower-case symbols that are usual in Ruby.
    service: {
      name: 'postbox',
      address: '10.7.0.74',
      port: 3000,
      tags: null,
      check: { ttl: '1m' },
    },
    heartbeat: ['PUT agent/check/update/service:postbox', { Status: 'passing', Output: null }],
    lookup: 'health/service/postbox?passing',
    running: [
      ['GET catalog/service/postbox'],
      ['PUT agent/service/maintenance/postbox?enable=true&reason=new+release'],
      ['GET agent/checks'],
      ['PUT agent/service/maintenance/postbox?enable=false'],
      ['PUT session/create', { Name: 'postbox', Behavior: 'delete' }],
      ['PUT kv/postbox/lock?acquire=<session>&flags=1'],
      ['GET kv/postbox/lock'],
      ['PUT kv/postbox/lock?release=<session>'],
      ['PUT session/destroy/<session>'],
    ],
    deregister: 'PUT agent/service/deregister/postbox',
  },
];
