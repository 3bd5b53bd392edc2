// The data of a fleet whose machines each run a client agent and ten instances of services.

export const INSTANCES_PER_MACHINE = 10;
export const INSTANCES_PER_SERVICE = 5;
export const KEYS_PER_FOLDER = 5;
export const VALUE_BYTES = 256;
/** The time between two DNS lookups of an instance. */
export const LOOKUP_MS = 5_000;
/** The `wait` of an instance's blocking queries. */
export const WATCH_WAIT_MS = 60_000;
/** The time between two changes on one machine. Together, an instance changes every five minutes. */
export const CHANGE_MS = { health: 40_000, key: 100_000, replacement: 200_000 };
/** The services that a large part of the fleet calls, such as a database. */
const POPULAR_SERVICE_COUNT = 5;
/** Of the instances of a machine, four have an HTTP check, three a TCP check, and three a TTL. */
const [HTTP_CHECK_COUNT, PROBED_COUNT] = [4, 7];

export const POLICIES = [
  {
    Name: 'application',
    Rules: [
      'key_prefix "app/" { policy = "read" }',
      'key_prefix "lock/" { policy = "write" }',
      'session_prefix "" { policy = "write" }',
    ].join('\n'),
  },
  {
    Name: 'dns',
    Rules: 'node_prefix "" { policy = "read" }\nservice_prefix "" { policy = "read" }',
  },
];

const secretOf = (group, number) =>
  `00000000-0000-4000-800${group}-${String(number).padStart(12, '0')}`;

export const MANAGEMENT_SECRET = secretOf(0, 1);
export const DNS_TOKEN = { SecretID: secretOf(0, 2), Policies: [{ Name: 'dns' }] };
export const agentSecretOf = (machine) => secretOf(1, machine);

export const range = (length) => Array.from({ length }, (_, number) => number);
export const folderOf = (service) => `app/${service}/`;

/** The instances of a number of machines. No machine has two instances of one service. */
export function instancesOf(machineCount) {
  const count = machineCount * INSTANCES_PER_MACHINE;
  const serviceCount = count / INSTANCES_PER_SERVICE;
  return range(count).map((number) => {
    const service = (number + Math.floor(number / serviceCount)) % serviceCount;
    const slot = number % INSTANCES_PER_MACHINE;
    const other = POPULAR_SERVICE_COUNT + ((service * 3) % (serviceCount - POPULAR_SERVICE_COUNT));
    return {
      number,
      machine: Math.floor(number / INSTANCES_PER_MACHINE),
      slot,
      id: `i${number}`,
      service: `s${service}`,
      upstreams: [`s${service % POPULAR_SERVICE_COUNT}`, `s${other}`],
      secret: secretOf(2, number),
      hasTtl: slot >= PROBED_COUNT,
      status: 'passing',
    };
  });
}

export function tokenOf({ secret, service }) {
  return {
    SecretID: secret,
    Policies: [{ Name: 'application' }],
    ServiceIdentities: [{ ServiceName: service }],
  };
}

/** The registration of an instance at its agent. Its probes go to `target`, a host and port. */
export function agentRegistrationOf(instance, target) {
  const { Service: Name, ...service } = serviceOf(instance);
  return { Name, ...service, Check: { Status: instance.status, ...checkOf(instance, target) } };
}

/** The registration of an instance whose machine has no running agent. */
export function catalogRegistrationOf(instance) {
  const { id, status } = instance;
  return {
    Node: nodeOf(instance),
    Address: '192.0.2.1',
    Service: serviceOf(instance),
    Check: { CheckID: `service:${id}`, Name: 'Service check', ServiceID: id, Status: status },
  };
}

export const nodeOf = ({ machine }) => `node-${machine}`;

function serviceOf({ id, service, slot }) {
  return { ID: id, Service: service, Port: 9000 + slot, Tags: ['v1'], Meta: { version: '1.2.3' } };
}

function checkOf({ slot, hasTtl }, target) {
  if (hasTtl) return { TTL: '30s' };
  const probe = slot < HTTP_CHECK_COUNT ? { HTTP: `http://${target}/health` } : { TCP: target };
  return { ...probe, Interval: '10s' };
}
