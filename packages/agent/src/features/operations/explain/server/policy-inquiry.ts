import type { AclPermissions } from '../../../../request/access-rule.js';
import { type State, treeOf } from '../../../../store/state.js';
import type { AclPolicy } from '../../../access/acl/model.js';
import { readRules } from '../../../access/acl/rules/read-rules.js';
import { repeatedKeyOf } from '../../../access/acl/rules/repeated-key.js';
import { policyTable } from '../../../access/acl/table.js';
import type { SentCause } from '../messages.js';
import { noteOf } from '../notes.js';

/** Stored policies are immutable, so each is parsed only once. */
const notesByPolicy = new WeakMap<AclPolicy, readonly SentCause[]>();

/** Names the policies that set a key twice, if the caller may read policies. */
export function policyNotes(state: State, may: AclPermissions): readonly SentCause[] {
  if (!may({ resource: 'acl', name: '', access: 'read' })) return [];
  return Array.from(treeOf(state, policyTable).entries()).flatMap(({ value: policy }) => {
    const notes = notesByPolicy.get(policy) ?? notesOf(policy);
    notesByPolicy.set(policy, notes);
    return notes;
  });
}

function notesOf({ name, rules }: AclPolicy): readonly SentCause[] {
  const key = readRules(rules).type === 'rules' ? repeatedKeyOf(rules) : undefined;
  if (key === undefined) return [];
  return [noteOf('policy-key-repeated', `policy ${name}`, [`the key is ${JSON.stringify(key)}`])];
}
