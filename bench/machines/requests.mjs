// The requests of client agents, as arguments of `StandIn.call`. The field numbers are those of the
// endpoints' codecs in packages/agent/src/features.
import {
  DNS_TOKEN,
  folderOf,
  MANAGEMENT_SECRET,
  nodeOf,
} from '../../test/support/load/machines/model.mjs';
import { encode } from '../../test/support/load/protobuf-fields.mjs';

const STALE = 2;
const IN_PARTS = { takesParts: 1, partsWeightMax: 29_360_128 };

const NAME = { name: 1 };
const HEALTH_QUERY = { service: 1, isPassing: 5 };
const ENTRY_QUERY = { kind: 1, name: 2 };
const RIGHTS_QUERY = { secret: 1, datacenter: 2 };
const COMMAND = { version: 1, register: 11 };
const REGISTRATION = { node: 1, service: 3, check: 4 };
const NODE = { name: 1, address: 3, datacenter: 4 };
const SERVICE = { id: 2, name: 3, tag: 5, meta: 8, port: 9, weights: 11 };
const CHECK = { node: 1, id: 2, name: 3, status: 4, output: 6, serviceId: 7, type: 8 };
const PAIR = { key: 1, value: 2 };
const WEIGHTS = { passing: 1, warning: 2 };

const request = (endpoint, fields) => ({ endpoint, fields: { mayRefuse: 1, ...fields } });
const staleRead = (endpoint, fields) => request(endpoint, { consistency: STALE, ...fields });

export const ping = { endpoint: 'Status.Ping', fields: { consistency: STALE } };
export const farServers = request('Status.FarServers', {});

export function watchedHealth({ secret }, service) {
  const body = encode(HEALTH_QUERY, { service, isPassing: 1 });
  return staleRead('Health.ServiceNodes', { token: secret, body, ...IN_PARTS });
}

export function watchedFolder({ secret, service }) {
  const body = encode(NAME, { name: folderOf(service) });
  return staleRead('KVS.List', { token: secret, body, ...IN_PARTS });
}

export function polledKey({ secret, service }) {
  const body = encode(NAME, { name: `${folderOf(service)}k0` });
  return request('KVS.Get', { token: secret, body });
}

/** The two reads behind a DNS lookup: the service's resolver, and its instances. */
export function lookup(service) {
  const token = DNS_TOKEN.SecretID;
  const entry = encode(ENTRY_QUERY, { kind: 'service-resolver', name: service });
  const body = encode(HEALTH_QUERY, { service });
  return [
    staleRead('ConfigEntry.Get', { token, body: entry }),
    staleRead('Health.ServiceNodes', { token, body, ...IN_PARTS }),
  ];
}

export function tokenRights({ secret }) {
  const body = encode(RIGHTS_QUERY, { secret, datacenter: 'dc1' });
  return staleRead('ACL.TokenRights', { datacenter: 'dc1', token: secret, body });
}

export function renewal({ secret }, session) {
  return request('Session.Renew', { token: secret, body: encode(NAME, { name: session }) });
}

export function answerChanges(body) {
  return request('Internal.AnswerChanges', { body });
}

export function registration(instance) {
  const { id, service, slot, status } = instance;
  const node = nodeOf(instance);
  const register = encode(REGISTRATION, {
    node: encode(NODE, { name: node, address: '192.0.2.1', datacenter: 'dc1' }),
    service: encode(SERVICE, {
      id,
      name: service,
      tag: 'v1',
      meta: encode(PAIR, { key: 'version', value: '1.2.3' }),
      port: 9000 + slot,
      weights: encode(WEIGHTS, { passing: 1, warning: 1 }),
    }),
    check: encode(CHECK, {
      node,
      id: `service:${id}`,
      name: `Service '${service}' check`,
      status,
      output: 'HTTP GET /health: 200 OK Output: ok',
      serviceId: id,
      type: 'http',
    }),
  });
  const body = encode(COMMAND, { version: 1, register });
  const token = MANAGEMENT_SECRET;
  return request('Catalog.Register', { datacenter: 'dc1', token, takesLong: 0, body });
}
