import { buildOf } from '../../../../cluster/gossip/member-tags.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import { plainPart } from '../../../../config/plain-fields.js';
import { serviceFields } from '../../../../config/service-fields.js';
import { CONSUL_VERSION } from '../../../../version.js';
import { checkOf } from '../check-probe.js';
import type { CatalogCommand } from '../commands.js';
import {
  type CatalogNode,
  type CheckDefinition,
  type NodeDefinition,
  nodeFields,
  type ServiceDefinition,
} from '../model.js';
import { SERF_CHECK_ID, SERVER_SERVICE } from '../reserved-names.js';
import {
  type CatalogAction,
  SERF_ALIVE_OUTPUT,
  SERF_FAILED_OUTPUT,
  SERF_HEALTH_NAME,
} from './catalog-rule.js';

/** Makes the command that updates the catalogue after a change in the gossip pool. */
export function commandFor(
  action: CatalogAction,
  context: { readonly datacenter: string; readonly known: CatalogNode | undefined },
): CatalogCommand {
  const { datacenter } = context;
  switch (action.type) {
    case 'register-alive': {
      const node = nodeOf(action.member, context);
      const { known = node } = context;
      return {
        type: 'register',
        node,
        // Update the node only if gossip has news about it. Its own agent may be registering
        // metadata at this moment, which this command would overwrite.
        skipNodeUpdate: known.id === node.id && known.address === node.address,
        checks: [serfCheck(action.member.name, true)],
        ...(action.serverPort === undefined
          ? {}
          : { service: serverService(action.member, action.serverPort) }),
      };
    }
    case 'register-failed':
      return {
        type: 'register',
        node: nodeOf(action.member, context),
        // Do not change the data that the node's own agent registered.
        skipNodeUpdate: true,
        checks: [serfCheck(action.member.name, false)],
      };
    case 'deregister-server':
      return {
        type: 'deregister',
        node: action.node,
        serviceId: SERVER_SERVICE,
        checkId: '',
        datacenter,
      };
    case 'deregister':
      return { type: 'deregister', node: action.node, serviceId: '', checkId: '', datacenter };
  }
}

/**
 * The node of a member. Gossip does not overwrite the addresses and metadata that the node's own
 * agent registered.
 */
function nodeOf(
  member: PoolMember,
  { datacenter, known }: { readonly datacenter: string; readonly known: CatalogNode | undefined },
): NodeDefinition {
  const address = member.endpoint.host;
  const family = address.includes(':') ? 'ipv6' : 'ipv4';
  return {
    ...plainPart(nodeFields, { id: member.tags['id'] ?? '' }),
    // Keep the spelling of the catalogue. Another letter case would count as a renamed node, which
    // loses its services.
    node: known?.node ?? member.name,
    address,
    datacenter,
    taggedAddresses: known?.taggedAddresses ?? {
      lan: address,
      wan: address,
      [`lan_${family}`]: address,
      [`wan_${family}`]: address,
    },
    meta: known?.meta ?? {
      'consul-network-segment': member.tags['segment'] ?? '',
      'consul-version': CONSUL_VERSION,
      'konsul-version': buildOf(member.tags),
    },
  };
}

function serfCheck(node: string, isAlive: boolean): CheckDefinition {
  return checkOf({
    node,
    checkId: SERF_CHECK_ID,
    name: SERF_HEALTH_NAME,
    status: isAlive ? 'passing' : 'critical',
    output: isAlive ? SERF_ALIVE_OUTPUT : SERF_FAILED_OUTPUT,
  });
}

function serverService(member: PoolMember, port: number): ServiceDefinition {
  return {
    id: SERVER_SERVICE,
    service: SERVER_SERVICE,
    kind: '',
    tags: [],
    address: '',
    taggedAddresses: {},
    meta: {
      non_voter: String(member.tags['nonvoter'] === '1'),
      read_replica: String(member.tags['read_replica'] === '1'),
      raft_version: member.tags['raft_vsn'] ?? '3',
      serf_protocol_current: '5',
      serf_protocol_max: '5',
      serf_protocol_min: '2',
      version: buildOf(member.tags),
    },
    port,
    weights: { passing: 1, warning: 1 },
    ...plainPart(serviceFields, {}),
  };
}
