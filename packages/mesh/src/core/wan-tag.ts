/**
 * The tag of the address that a caller in another datacenter dials, if any address family will do.
 * Undefined if it dials the registered address.
 *
 * Consul's agents copy the registered address into `wan` and `wan_ipv4`. Such copies say nothing about the
 * WAN, and are passed over. So is the other family, since the caller may be unable to dial it.
 */
export function wanTagOf(
  registered: string,
  tagged: (tag: string) => string | undefined,
): string | undefined {
  const tags = ['wan', registered.includes(':') ? 'wan_ipv6' : 'wan_ipv4'];
  if (registered === '') tags.push('wan_ipv6');
  return tags.find((tag) => (tagged(tag) || registered) !== registered);
}
