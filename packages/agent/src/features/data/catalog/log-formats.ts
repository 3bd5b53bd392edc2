import { formatOfPlain, isEmptyValue, type PlainTable } from '../../../config/plain-fields.js';
import { type ServiceFields, serviceFields } from '../../../config/service-fields.js';
import {
  type CheckDefinition,
  type CheckProbe,
  catalogCheckFields,
  type NodeDefinition,
  nodeFields,
  probeFields,
  type Registration,
  type ServiceDefinition,
} from './model.js';

/**
 * The log format that introduced each field. A server that reads only older formats would drop the
 * field, so an entry with this field is refused until all servers can read it. The compiler demands
 * a line for each new field: give it the newest format. The formats of plain fields (see
 * `PlainField`) are in their field tables instead.
 */
type Formats<Part> = Readonly<Record<keyof Part, number>>;

const ofNode: Formats<Omit<NodeDefinition, keyof typeof nodeFields>> = {
  node: 1,
  address: 1,
  datacenter: 1,
  taggedAddresses: 1,
  meta: 1,
};
const ofService: Formats<Omit<ServiceDefinition, keyof ServiceFields>> = {
  id: 1,
  service: 1,
  kind: 1,
  tags: 1,
  address: 1,
  taggedAddresses: 1,
  meta: 1,
  port: 1,
  weights: 1,
  locality: 2,
  ports: 2,
  proxy: 2,
  isConnectNative: 2,
  failover: 3,
};
const ofCheck: Formats<Omit<CheckDefinition, keyof typeof catalogCheckFields>> = {
  node: 1,
  checkId: 1,
  name: 1,
  status: 1,
  probe: 1,
};
const ofProbe: Formats<Omit<CheckProbe, keyof typeof probeFields>> = { header: 1, settings: 2 };

/** The parts of the catalogue that an entry writes. */
export type WrittenParts = {
  readonly [Part in 'node' | 'service']?: Registration[Part] | undefined;
} & { readonly checks?: Registration['checks'] };

/**
 * The log format that a server must know to read all fields of these records: the newest among the
 * formats of their fields.
 *
 * @param plain the plain fields of a service.
 */
export function formatOfParts(
  { node, service, checks = [] }: WrittenParts,
  plain: PlainTable = serviceFields,
): number {
  let format = Math.max(formatOf(node, nodeFields, ofNode), formatOf(service, plain, ofService));
  for (const check of checks) {
    const probeFormat = formatOf(check.probe, probeFields, ofProbe);
    format = Math.max(format, formatOf(check, catalogCheckFields, ofCheck), probeFormat);
  }
  return format;
}

function formatOf<Part extends object>(
  part: Part | undefined,
  plain: PlainTable,
  formats: Readonly<Partial<Record<keyof Part, number>>>,
): number {
  if (part === undefined) return 1;
  let newest = formatOfPlain(plain, part);
  for (const name in formats) {
    const format = formats[name] ?? 1;
    if (format > newest && !isEmptyValue(part[name])) newest = format;
  }
  return newest;
}
