import { LOCAL_NAME } from '../../../features/data/catalog/local-name.js';
import {
  type AddressFamily,
  type DnsBackend,
  type DnsInstance,
  type DnsOutcome,
  GLOBAL_NAME,
  type LookupTrace,
  type SilenceListener,
} from '../backend.js';

/** One lookup of a backend, as plain data. */
export interface Question {
  readonly kind: 'node' | 'service' | 'query' | 'pointer' | 'servers' | 'datacenter';
  readonly name: string;
  readonly datacenter?: string | undefined;
  readonly tag?: string | undefined;
  readonly port?: string | undefined;
  readonly isConnect?: true | undefined;
  readonly family?: AddressFamily | undefined;
}

/** An instance, a node, a pointer or a datacenter. */
export type Item = DnsInstance | { readonly datacenter: string };

/** The result of a lookup, in one form for all kinds. */
export interface Result {
  readonly items: readonly Item[];
  /** The service that the items belong to, if any. */
  readonly service?: string | undefined;
  /** The TTL of a prepared query. */
  readonly ttlMs?: number | undefined;
  /** True if a prepared query is known to have no token of its own. */
  readonly usesCallerToken?: boolean | undefined;
  /** True if it is also the result of the question's {@link otherSpelling}. */
  readonly isDirect?: true | undefined;
  /** Set for a negative answer. Its items are the places where the lookup found nothing. */
  readonly negative?: 'missing' | 'branch' | undefined;
}

export type Outcome = DnsOutcome<Result>;

export const FAMILIES: readonly (AddressFamily | undefined)[] = [undefined, 'ipv4', 'ipv6'];

/** Equal for questions that differ only in their address family. */
export function nameOf({ kind, name, datacenter, tag, port, isConnect }: Question): string {
  return JSON.stringify([kind, name, datacenter, tag, port, isConnect]);
}

export function keyOf(question: Question, family: string = question.family ?? ''): string {
  return nameOf(question) + family;
}

/** The question with the own datacenter in its name if it has none, and the reverse. */
export function otherSpelling(question: Question, own: string): Question | undefined {
  const { kind, datacenter = own } = question;
  if (datacenter !== own || (kind !== 'service' && kind !== 'node' && kind !== 'query')) return;
  return { ...question, datacenter: question.datacenter === undefined ? own : undefined };
}

/** The datacenter without whose servers a lookup fails; undefined: it needs no server. */
export function homeOf({ kind, name, datacenter }: Question, own: string): string | undefined {
  const isOwn = (one: string): boolean => one === own || one === LOCAL_NAME || one === GLOBAL_NAME;
  if (kind === 'datacenter') return isOwn(name) ? undefined : own;
  return datacenter === undefined || isOwn(datacenter) ? own : datacenter;
}

export function isInstance(item: Item): item is DnsInstance {
  return 'port' in item;
}

export function datacenterOf(item: Item): string {
  return (isInstance(item) ? item.node : item).datacenter.toLowerCase();
}

/** Equal for items that lead callers to the same place. */
export function identityOf(item: Item): string {
  if (!isInstance(item)) return JSON.stringify(item);
  const { node, address, port } = item;
  return `${node.datacenter} ${node.node} ${address || node.address} ${port}`;
}

/** The parts of a lookup that do not select its result. */
export interface Asker {
  readonly clientAddress?: string;
  readonly onSilence?: SilenceListener | undefined;
  readonly trace?: LookupTrace;
}

/** Puts a question to a backend. */
export async function ask(
  backend: DnsBackend,
  { kind, name, datacenter, tag, port, isConnect, family }: Question,
  { clientAddress = '', onSilence, trace }: Asker,
): Promise<Outcome> {
  const place = { datacenter, ...(family && { family }) };
  switch (kind) {
    case 'node':
      return mapped(await backend.node({ node: name, ...place }), (node) => ({ items: [node] }));
    case 'service': {
      const parts = { ...(port !== undefined && { port }), ...(isConnect && { isConnect }) };
      const lookup = { service: name, tag, onSilence, trace, ...place, ...parts };
      return mapped(await backend.serviceInstances(lookup), (items) => ({ items, service: name }));
    }
    case 'query':
      return mapped(
        await backend.preparedQuery({ query: name, clientAddress, onSilence, trace, ...place }),
        ({ instances, ...rest }) => ({ items: instances, ...rest }),
      );
    case 'pointer':
      return mapped(await backend.pointer({ address: name }), (one) => ({ items: [one] }));
    case 'servers':
      return mapped(await backend.servers(), (items) => ({ items }));
    case 'datacenter':
      return mapped(await backend.datacenter(name), (one) => ({ items: [{ datacenter: one }] }));
    default:
      return kind satisfies never;
  }
}

/** The reverse of {@link ask}: a backend whose lookups are the questions of `answer`. */
export function backendOf(
  answer: (question: Question, clientAddress?: string) => Promise<Outcome>,
): DnsBackend {
  // The casts are safe: a result is only given for the kind of question that found it.
  const all = async <Value>(question: Question): Promise<DnsOutcome<Value>> =>
    mapped(await answer(question), ({ items }) => items as Value);
  const one = async <Value>(question: Question): Promise<DnsOutcome<Value>> =>
    mapped(await answer(question), ({ items }) => items[0] as Value);
  return {
    node: ({ node, datacenter, family }) => one({ kind: 'node', name: node, datacenter, family }),
    serviceInstances: ({ service, datacenter, tag, port, isConnect, family }) =>
      all({ kind: 'service', name: service, datacenter, tag, port, isConnect, family }),
    preparedQuery: async ({ query, datacenter, family, clientAddress }) =>
      mapped(
        await answer({ kind: 'query', name: query, datacenter, family }, clientAddress),
        ({ items, service = '', ttlMs }) => ({ service, ttlMs, instances: items as DnsInstance[] }),
      ),
    pointer: ({ address }) => one({ kind: 'pointer', name: address }),
    servers: () => all({ kind: 'servers', name: '' }),
    datacenter: async (name) => mapped(await answer({ kind: 'datacenter', name }), () => name),
  };
}

function mapped<From, To>(outcome: DnsOutcome<From>, map: (value: From) => To): DnsOutcome<To> {
  return outcome.type === 'found' ? { type: 'found', value: map(outcome.value) } : outcome;
}
