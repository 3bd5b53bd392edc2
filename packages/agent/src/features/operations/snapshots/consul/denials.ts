import { foldCase } from '../../../../store/byte-string.js';
import { fieldOf, itemsOf, type RecordsOf, textOf } from './consul-records.js';
import type { Subject } from './conversion.js';
import type { Packed } from './msgpack.js';

type Kind = 'policy' | 'role';

/**
 * The policies and roles of a snapshot that deny something. A token that links to a missing one is
 * left out, but a login skips it, and still gets the rights of the other binding rules.
 */
export class Denials {
  readonly #denying: Readonly<Record<Kind, ReadonlySet<Packed>>>;
  readonly #rules: readonly Packed[];

  constructor(recordsOf: RecordsOf) {
    const policies = recordsOf('ACLPolicy').filter((one) => /\bdeny\b/i.test(textOf(one, 'Rules')));
    const ids = new Set(policies.map((policy) => textOf(policy, 'ID')));
    const roles = recordsOf('ACLRole').filter((role) =>
      itemsOf(fieldOf(role, 'Policies')).some((link) => ids.has(textOf(link, 'ID'))),
    );
    this.#denying = { policy: new Set(policies), role: new Set(roles) };
    this.#rules = recordsOf('ACLBindingRule');
  }

  subjectOf(kind: Kind, record: Packed): Subject {
    const denies = this.#denying[kind].has(record);
    const deniesByName = denies && this.#rules.some((rule) => mayBind(rule, kind, record));
    return { kind, name: textOf(record, 'Name'), denies, deniesByName, isCopied: true };
  }

  /** Whether a binding rule may give a denial to a login. */
  isBoundBy(rule: Packed): boolean {
    return Object.entries(this.#denying).some(([kind, records]) =>
      [...records].some((record) => mayBind(rule, kind, record)),
    );
  }
}

/** A name with a variable counts as every name. */
function mayBind(rule: Packed, kind: string, record: Packed): boolean {
  if (textOf(rule, 'BindType') !== kind) return false;
  const name = textOf(rule, 'BindName');
  return name.includes('${') || foldCase(name) === foldCase(textOf(record, 'Name'));
}
