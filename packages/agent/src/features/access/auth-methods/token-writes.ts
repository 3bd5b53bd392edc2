import { outcomeCodec } from '../../../kit/plain-codecs.js';
import { tableKey } from '../../../store/byte-string.js';
import { globalEndpoint } from '../../global/federation/requests/global-endpoint.js';
import { type OwnWrite, ownWrite } from '../../global/federation/requests/own-write.js';
import type { GlobalWriteEndpoint } from '../../global-rule.js';
import { anybody } from '../acl/access-rules.js';
import { changing, tokenDeletionRule, tokenRow } from '../acl/global-rules.js';
import { tokensOf } from '../acl/lookup.js';
import type { AclToken } from '../acl/model.js';
import { globalTokenKey, tokenTable } from '../acl/table.js';
import { type AccessorInput, deleteToken } from '../acl/token-commands.js';
import { type LoginInput, loginToken } from './login-commands.js';

/** Makes the global token of a login. */
export const loginWrite: OwnWrite<LoginInput, AclToken> = ownWrite(loginToken, tokenTable.record, {
  subjects: ({ token }) => changing(globalTokenKey(token.accessorId)),
  mapRows: tokenRow,
});

/** Deletes the caller's own token, if a login made it. */
export const aclLogout: GlobalWriteEndpoint<AccessorInput, boolean> = globalEndpoint(deleteToken, {
  name: 'ACL.Logout',
  response: outcomeCodec,
  global: tokenDeletionRule,
  rule: {
    ...anybody,
    authorise(request, state, may) {
      const refusal = anybody.authorise(request, state, may);
      if (refusal !== undefined) return refusal;
      const own = may.bearer?.accessorId ?? '';
      const token = tokensOf(state).byAccessor(own);
      const isOfLogin = token !== undefined && token.authMethod !== '';
      return isOfLogin && tableKey(own) === tableKey(request.accessorId)
        ? undefined
        : "Permission denied: token wasn't created via login";
    },
  },
});
