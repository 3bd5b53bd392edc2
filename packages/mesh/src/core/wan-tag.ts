/**
 * The tag of the address that a caller in another datacenter dials, if any address family will do.
 * Undefined if it dials the registered address.
 *
 * Consul's agents copy the registered address into `wan` and `wan_ipv4`, and a node's second address
 * into both `lan_ipv6` and `wan_ipv6`. Such copies say nothing about the WAN, and are passed over.
 */
export function wanTagOf(
  registered: string,
  tagged: (tag: string) => string | undefined,
): string | undefined {
  const [own, other] = registered.includes(':') ? ['ipv6', 'ipv4'] : ['ipv4', 'ipv6'];
  const isOtherMeant = !tagged('wan') && tagged(`wan_${other}`) !== tagged(`lan_${other}`);
  const tags = ['wan', `wan_${own}`, ...(isOtherMeant ? [`wan_${other}`] : [])];
  return tags.find((tag) => (tagged(tag) || registered) !== registered);
}
