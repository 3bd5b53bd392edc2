import type { FilterField } from '../../../../kit/filter/filter-schema.js';
import type { MethodConfig } from './method-config.js';

/** The data that an auth method read from the proof of a login. */
export interface Identity {
  /** The fields that selectors can use. */
  readonly view: unknown;
  /** The values of the variables `${...}`, by name. */
  readonly variables: ReadonlyMap<string, string>;
}

const text: FilterField = { type: 'string' };
const account = ['namespace', 'name', 'uid'] as const;

/**
 * The fields that selectors of a method's rules can use. Claims are maps, so that a selector can
 * ask whether a claim exists: a token without it has no such key.
 */
export function selectorSchema(config: MethodConfig): FilterField {
  if (config.type === 'kubernetes') {
    return record({ serviceaccount: record(byName(account, text)) });
  }
  const texts: FilterField = { type: 'list', item: text };
  return record({
    value: { type: 'map', value: text },
    list: { type: 'map', value: texts },
  });
}

/** The variables that names in a method's binding rules can contain. */
export function variableNames(config: MethodConfig): readonly string[] {
  return config.type === 'kubernetes'
    ? account.map((name) => `serviceaccount.${name}`)
    : Object.values(config.claims).map((name) => `value.${name}`);
}

/** An account in Kubernetes. */
export interface ServiceAccount {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

/** The fields of a service account that selectors and bindings can use. */
export function identityOfAccount({ namespace, name, uid }: ServiceAccount): Identity {
  const serviceaccount = { namespace, name, uid };
  return {
    view: { serviceaccount },
    variables: new Map(account.map((field) => [`serviceaccount.${field}`, serviceaccount[field]])),
  };
}

function record(fields: Readonly<Record<string, FilterField>>): FilterField {
  return { type: 'record', fields };
}

function byName(names: readonly string[], field: FilterField): Record<string, FilterField> {
  return Object.fromEntries(names.map((name) => [name, field]));
}
