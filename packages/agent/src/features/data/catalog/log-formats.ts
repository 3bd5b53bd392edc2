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
  return Math.max(
    ...(node === undefined ? [] : [formatOfPlain(nodeFields, node), ...fieldFormats(node, ofNode)]),
    ...(service === undefined
      ? []
      : [formatOfPlain(plain, service), ...fieldFormats(service, ofService)]),
    ...checks.flatMap((check) => [
      formatOfPlain(catalogCheckFields, check),
      ...fieldFormats(check, ofCheck),
      formatOfPlain(probeFields, check.probe),
      ...fieldFormats(check.probe, ofProbe),
    ]),
    1,
  );
}

function fieldFormats<Part extends object>(
  part: Part,
  formats: Readonly<Partial<Record<keyof Part, number>>>,
): readonly number[] {
  const names = Object.keys(formats) as (keyof Part)[];
  return names.filter((name) => !isEmptyValue(part[name])).map((name) => formats[name] ?? 1);
}
