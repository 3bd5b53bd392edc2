/** The service that a Konsul DNS name refers to. */
export interface ServiceHost {
  readonly service: string;
  readonly tag: string | undefined;
  /** A datacenter, `'*'` for all of them, or undefined for the agent's own one. */
  readonly datacenter: string | undefined;
}

const GLOBAL_DOMAINS = new Set(['global', 'global.consul']);

/**
 * Reads the service out of a host name: `web.service.global.consul`, `v2.web.service.consul` or
 * `web.service.dc2.consul`. The short form `web.service.global` is read, too. A name
 * may end with a dot, as in DNS.
 *
 * @returns undefined for every other host name.
 */
export function parseServiceHost(host: string): ServiceHost | undefined {
  const labels = host.toLowerCase().replace(/\.$/, '').split('.');
  const place = labels.indexOf('service');
  const [service = '', tag] = labels.slice(0, place).reverse();
  if (place < 1 || place > 2 || service === '' || tag === '') return undefined;
  const domain = labels.slice(place + 1);
  if (GLOBAL_DOMAINS.has(domain.join('.'))) return { service, tag, datacenter: '*' };
  if (domain.at(-1) !== 'consul') return undefined;
  // Accept the form with `.dc` after the datacenter: web.service.dc2.dc.consul.
  const [datacenter, ...more] = domain.slice(0, domain.at(-2) === 'dc' ? -2 : -1);
  return more.length > 0 || datacenter === '' ? undefined : { service, tag, datacenter };
}
