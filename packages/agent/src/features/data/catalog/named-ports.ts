import type { NamedPort, ServiceDefinition } from './model.js';

/**
 * The port fields of a service's record. If a service has named ports and no `port`, the default
 * one becomes its `port`.
 */
export function portsOf(
  port: number,
  ports: readonly NamedPort[],
): Pick<ServiceDefinition, 'port' | 'ports'> {
  if (ports.length === 0) return { port };
  const main = ports.find(({ isDefault }) => isDefault);
  return { port: port === 0 ? (main?.port ?? 0) : port, ports };
}

/**
 * Returns the reason why the named ports of a service are invalid, or undefined if they are valid.
 * The rules and texts are those of Consul's client.
 */
export function portsProblem({
  port,
  ports = [],
}: Pick<ServiceDefinition, 'port' | 'ports'>): string | undefined {
  const names = new Set<string>();
  let main: NamedPort | undefined;
  for (const named of ports) {
    if (named.name.trim() === '') return 'Ports.Name cannot be empty';
    if (named.port <= 0) return 'Ports.Port must be non-zero';
    if (names.has(named.name)) return `Ports.Name "${named.name}" has to be unique`;
    names.add(named.name);
    if (!named.isDefault) continue;
    if (main !== undefined) return 'only one port can be marked as default';
    main = named;
  }
  if (ports.length === 0) return undefined;
  if (main === undefined) return 'one of the Ports must be marked as Default';
  if (port === main.port) return undefined;
  return `Port cannot be given beside Ports: it is ${port}, and the default of these ${main.port}`;
}
