import type { AccessRule, AclDemand } from '../access-rule.js';

/**
 * A few rights that are enough to see all of some items: for each resource, the right on the common
 * prefix of their names. A caller that lacks one of them is judged item by item.
 */
export class SufficientRights {
  readonly demands: AclDemand[] = [];

  /** Notes the rights that a rule asks for. A caller that has all of them gets the same result. */
  static of(rule: AccessRule<unknown, unknown>, items: readonly unknown[]): SufficientRights {
    const rights = new SufficientRights();
    const { isTrimmed } = rule.show(items, (demand) => {
      rights.add(demand);
      return true;
    });
    if (isTrimmed)
      throw new TypeError('the rule of a shared list may hide items only by permissions');
    return rights;
  }

  add({ resource, access, name, isPrefix = false }: AclDemand): void {
    const at = this.demands.findIndex((one) => one.resource === resource && one.access === access);
    const known = this.demands[at];
    if (known === undefined) this.demands.push({ resource, access, name, isPrefix });
    else if (known.isPrefix ? !name.startsWith(known.name) : name !== known.name || isPrefix) {
      this.demands[at] = { resource, access, name: commonPrefix(name, known.name), isPrefix: true };
    }
  }
}

function commonPrefix(left: string, right: string): string {
  let length = 0;
  while (length < left.length && left[length] === right[length]) length += 1;
  return left.slice(0, length);
}
