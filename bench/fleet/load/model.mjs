// The instances of a fleet: their registrations, their tokens, and the answers that they must get.
import {
  FOLDER_COUNT,
  KEYS_PER_FOLDER,
  SHARED_POLICY,
  secretOf,
  tokenWithIdentity,
} from '../../agent/consul/access-control.mjs';
import { range } from '../../agent/speed/data.mjs';

/** Each service has a folder of settings. */
export const SERVICE_COUNT = FOLDER_COUNT;
/** The instances of a service alternate between the zones. Trimmed answers have only the first. */
const ZONES = ['east', 'west'];
const NODES_PER_ZONE = 99;
const TRIMMED_EVERY = 3;

export const TRIMMING_POLICY = {
  Name: 'part',
  Rules: [
    'service_prefix "" { policy = "read" }',
    `node_prefix "${ZONES[0]}-" { policy = "read" }`,
    ...range(FOLDER_COUNT).map((folder) => `key "app/${folder}/k1" { policy = "deny" }`),
  ].join('\n'),
};

export const serviceOf = (instance) => instance % SERVICE_COUNT;

/** The services that an instance watches: one of 5 that many use, one of 20, and one of 75. */
export function upstreamsOf(instance) {
  const service = serviceOf(instance);
  return [service % 5, 5 + (service % 20), 25 + (service % 75)];
}

export function registrationOf(instance, Status) {
  const zone = Math.floor(instance / SERVICE_COUNT) % ZONES.length;
  const [node, ID] = [instance % NODES_PER_ZONE, `i${instance}`];
  return {
    Node: `${ZONES[zone]}-${node}`,
    Address: `10.1.${zone}.${node + 1}`,
    Service: { ID, Service: `s${serviceOf(instance)}`, Port: 80 },
    Check: { CheckID: `c${instance}`, Name: 'it answers', Status, ServiceID: ID },
  };
}

/** The operations of transactions that register the instances, all of them passing. */
export function* operationsOf(instanceCount) {
  const nodes = new Set();
  for (const instance of range(instanceCount)) {
    const { Node, Address, Service, Check } = registrationOf(instance, 'passing');
    if (!nodes.has(Node)) yield { Node: { Verb: 'set', Node: { Node, Address } } };
    nodes.add(Node);
    yield { Service: { Verb: 'set', Node, Service } };
    yield { Check: { Verb: 'set', Check: { Node, ...Check } } };
  }
}

export class FleetModel {
  #tokens;

  /** @param {'each' | 'identities' | 'trimmed' | 'one'} tokens - see `LOADS`. */
  constructor(instanceCount, tokens) {
    const least = ZONES.length * SERVICE_COUNT;
    if (instanceCount < least) {
      throw new Error(`the load needs at least ${least} instances, not ${instanceCount}`);
    }
    this.instanceCount = instanceCount;
    this.tokenCount = tokens === 'one' ? 1 : instanceCount;
    this.#tokens = tokens;
  }

  secretOf(instance) {
    return secretOf(instance % this.tokenCount);
  }

  /** The body that creates the token with this number. */
  tokenOf(number) {
    const SecretID = secretOf(number);
    // A service identity may read all nodes, so a trimmed token has none.
    if (this.#isTrimmed(number)) {
      return { SecretID, Policies: [{ Name: SHARED_POLICY }, { Name: TRIMMING_POLICY.Name }] };
    }
    const identity = this.#tokens === 'identities' ? `own-${number}` : `s${serviceOf(number)}`;
    return { SecretID, ...tokenWithIdentity(identity) };
  }

  /** The number of a service's instances that `caller` may see. */
  visibleInstanceCount(caller, service) {
    const all = Math.ceil((this.instanceCount - service) / SERVICE_COUNT);
    return this.#isTrimmed(caller) ? Math.ceil(all / ZONES.length) : all;
  }

  /** The number of keys in a folder that `caller` may see. */
  visibleKeyCount(caller) {
    return KEYS_PER_FOLDER - (this.#isTrimmed(caller) ? 1 : 0);
  }

  #isTrimmed(instance) {
    return this.#tokens === 'trimmed' && instance % TRIMMED_EVERY === 0;
  }
}
