import ipaddr from 'ipaddr.js';
import { type NameRequest, nameRequestCodec } from '../../../kit/plain-codecs.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Codec, codecOf, isMalformed } from '../../../store/codec.js';
import { type Filtered, filteredOut } from '../../../store/filtered.js';
import { messageCodec, text } from '../../../store/message.js';
import { type State, tablesIndex, treeOf } from '../../../store/state.js';
import { SubtreeDigests } from '../../../store/subtree-digests.js';
import type { CatalogNode, NodeService } from './model.js';
import { nodeTable, serviceTable } from './table.js';

/** The node or service that an IP address belongs to. */
export interface AddressOwner {
  readonly kind: 'node' | 'service';
  readonly name: string;
}

const ownerMessage: Codec<{ readonly node: string; readonly service: string }> = messageCodec({
  node: text(1),
  service: text(2),
});

const ownerCodec: Codec<AddressOwner | undefined> = codecOf({
  encode: (owner) =>
    ownerMessage.encode({ node: '', service: '', ...(owner && { [owner.kind]: owner.name }) }),
  decode(bytes): AddressOwner | undefined {
    const message = ownerMessage.decode(bytes);
    if (isMalformed(message)) throw new RangeError(message.reason);
    if (message.node !== '') return { kind: 'node', name: message.node };
    return message.service === '' ? undefined : { kind: 'service', name: message.service };
  },
});

/**
 * Finds the node or service that an IP address belongs to: the first such node, or else the first
 * such service.
 */
export const catalogAddressOwner: ReadEndpoint<NameRequest, AddressOwner | undefined> = {
  name: 'Catalog.AddressOwner',
  kind: 'read',
  rule: {
    authorise: () => undefined,
    show(owner, may) {
      const isVisible =
        owner === undefined || may({ resource: owner.kind, name: owner.name, access: 'read' });
      return { value: isVisible ? owner : undefined, isTrimmed: !isVisible };
    },
  },
  request: nameRequestCodec,
  response: ownerCodec,
  read(state, { name: address }, watch) {
    watch.addPrefix(nodeTable.name, '');
    watch.addPrefix(serviceTable.name, '');
    return {
      index: tablesIndex(state, nodeTable, serviceTable),
      value: ipaddr.isValid(address) ? ownerOf(state, plain(address)) : undefined,
    };
  },
};

/** Names by address, for a run of a table. */
type Names = ReadonlyMap<string, string>;

// An index of these addresses would cost time at every write, even where nobody asks for them.
const nodeNames = new SubtreeDigests<CatalogNode, Names>((nodes) =>
  namesOf(nodes.flatMap((node) => lanAddresses(node).map((own) => [own, node.node] as const))),
);
const serviceNames = new SubtreeDigests<NodeService, Names>((instances) =>
  namesOf(instances.map(({ address, service }) => [address, service])),
);

function ownerOf(state: State, address: string): AddressOwner | undefined {
  const [found] = treeOf(state, nodeTable, 'address').entries(tableKey(address));
  const node = found?.value.node ?? firstName(nodeNames.of(treeOf(state, nodeTable)), address);
  if (node !== undefined) return { kind: 'node', name: node };
  const service = firstName(serviceNames.of(treeOf(state, serviceTable)), address);
  return service === undefined ? undefined : { kind: 'service', name: service };
}

function firstName(runs: Filtered<Names>, address: string): string | undefined {
  for (const names of runs) {
    if (names !== filteredOut && names.has(address)) return names.get(address);
  }
  return undefined;
}

/**
 * One spelling for each address. Only addresses with a colon are parsed: only IPv6 addresses have
 * several spellings, and parsing every address would be slow.
 */
export function canonicalAddress(address: string): string {
  return address.includes(':') && ipaddr.isValid(address) ? plain(address) : address;
}

/** The first name of each address. */
function namesOf(owners: readonly (readonly [address: string, name: string])[]): Names {
  const names = new Map<string, string>();
  for (const [own, name] of owners) {
    const address = canonicalAddress(own);
    if (!names.has(address)) names.set(address, name);
  }
  return names;
}

/** The node's addresses that DNS gives to clients of the same datacenter. */
function lanAddresses({ address, taggedAddresses }: CatalogNode): readonly string[] {
  return [address, taggedAddresses['lan_ipv4'] ?? '', taggedAddresses['lan_ipv6'] ?? ''];
}

/**
 * The shortest spelling of an IP address. An IPv6 address that stands for an IPv4 address is
 * converted to IPv4.
 */
function plain(address: string): string {
  return ipaddr.process(address).toString();
}
