import type { AclPermissions } from '../../../../request/access-rule.js';
import type { State } from '../../../../store/state.js';
import { methodsWithoutAudience } from '../../../access/auth-methods/audience-rule.js';
import type { SentCause } from '../messages.js';
import { noteOf } from '../notes.js';

/** Names the auth methods that need an audience, if the caller may read auth methods. */
export function audienceNotes(state: State, may: AclPermissions): readonly SentCause[] {
  if (!may({ resource: 'acl', name: '', access: 'read' })) return [];
  return methodsWithoutAudience(state).map((name) =>
    noteOf('audience-missing', `auth method ${name}`, []),
  );
}
