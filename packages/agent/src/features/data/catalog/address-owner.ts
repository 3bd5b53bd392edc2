import ipaddr from 'ipaddr.js';
import { type NameRequest, nameRequestCodec } from '../../../kit/plain-codecs.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Codec, codecOf, isMalformed } from '../../../store/codec.js';
import { messageCodec, text } from '../../../store/message.js';
import { type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { CatalogNode } from './model.js';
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

function ownerOf(state: State, address: string): AddressOwner | undefined {
  const [found] = treeOf(state, nodeTable, 'address').entries(tableKey(address));
  if (found !== undefined) return { kind: 'node', name: found.value.node };
  for (const { value } of treeOf(state, nodeTable).entries()) {
    if (lanAddresses(value).some((own) => isSame(own, address))) {
      return { kind: 'node', name: value.node };
    }
  }
  for (const { value } of treeOf(state, serviceTable).entries()) {
    if (isSame(value.address, address)) return { kind: 'service', name: value.service };
  }
  return undefined;
}

/** The node's addresses that DNS gives to clients of the same datacenter. */
function lanAddresses({ address, taggedAddresses }: CatalogNode): readonly string[] {
  return [address, taggedAddresses['lan_ipv4'] ?? '', taggedAddresses['lan_ipv6'] ?? ''];
}

/**
 * Whether two addresses are equal. Only those with a colon are parsed: only IPv6 addresses have
 * several spellings, and parsing every address would be slow.
 */
function isSame(own: string, address: string): boolean {
  return own === address || (own.includes(':') && ipaddr.isValid(own) && plain(own) === address);
}

/**
 * The shortest spelling of an IP address. An IPv6 address that stands for an IPv4 address is
 * converted to IPv4.
 */
function plain(address: string): string {
  return ipaddr.process(address).toString();
}
