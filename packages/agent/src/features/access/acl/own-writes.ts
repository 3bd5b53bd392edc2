import {
  noResultCodec,
  type OwnWrite,
  ownWrite,
} from '../../global/federation/requests/own-write.js';
import {
  type BootstrapInput,
  type BootstrapResult,
  type BuiltIns,
  bootstrapAcl,
  bootstrapResultCodec,
  ensureBuiltIns,
} from './bootstrap-commands.js';
import { changing, tokenRow } from './global-rules.js';
import { globalTokenKey, policyKey } from './table.js';
import { type ReapInput, reapTokens } from './token-commands.js';

/** Makes the first management token. */
export const bootstrapWrite: OwnWrite<BootstrapInput, BootstrapResult> = ownWrite(
  bootstrapAcl,
  bootstrapResultCodec,
  {
    subjects: ({ token }) => changing(globalTokenKey(token.accessorId)),
    isMet: ({ token }) => token !== undefined,
    mapRows: ({ token, resetIndex }, map) => ({ token: token && tokenRow(token, map), resetIndex }),
    queueName: () => 'bootstrap',
  },
);

/** Writes the built-in policies and tokens. */
export const builtInsWrite: OwnWrite<BuiltIns, undefined> = ownWrite(
  ensureBuiltIns,
  noResultCodec,
  {
    subjects: ({ policies, tokens }) =>
      changing(
        ...policies.map(({ id }) => policyKey(id)),
        ...tokens.map(({ accessorId }) => globalTokenKey(accessorId)),
      ),
  },
);

/** Deletes expired global tokens. */
export const reapingWrite: OwnWrite<ReapInput, undefined> = ownWrite(reapTokens, noResultCodec, {
  subjects: ({ accessorIds }) => changing(...accessorIds.map(globalTokenKey)),
});
