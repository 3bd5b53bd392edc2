import { demandAll } from '../../../kit/access-rules.js';
import type { ReadEndpoint } from '../../../request/endpoint.js';
import { count, listCodec, messageCodec, text, texts } from '../../../store/message.js';
import { listValues } from '../../../store/read-table.js';
import { tablesIndex } from '../../../store/state.js';
import { whileOn } from './access-rules.js';
import { nobody } from './authorizer.js';
import { anonymousToken } from './built-in.js';
import { ruleTextsOf } from './caller-rules.js';
import { unlessDeleted } from './deleted-bootstrap.js';
import { tokensOf } from './lookup.js';
import { policyTable, roleTable, tokenTable } from './table.js';

/** The rights of a token, for agents that hold no replicated state. */
export interface TokenRights {
  /** Identifies the token without revealing its secret. */
  readonly accessorId: string;
  /** Milliseconds since 1970; 0: the token does not expire. */
  readonly expirationTimeMs: number;
  /** The texts of all the token's rules, which apply together. */
  readonly rules: readonly string[];
}

/** The request for the rights of a token. Any caller who knows the token's secret may send it. */
export interface TokenRightsRequest {
  /** The token's secret; empty: the rights of callers without a token. */
  readonly secretId: string;
  /** The datacenter in which the rights are to apply. */
  readonly datacenter: string;
}

/**
 * The rights of a token, as a list of one. The list is empty if this server's state does not hold
 * the token, for example because it has not been replicated yet.
 */
export const tokenRights: ReadEndpoint<TokenRightsRequest, readonly TokenRights[]> = {
  name: 'ACL.TokenRights',
  isUrgent: true,
  kind: 'read',
  rule: whileOn(demandAll(() => [])),
  request: messageCodec<TokenRightsRequest>({ secretId: text(1), datacenter: text(2) }),
  response: listCodec(
    messageCodec<TokenRights>({
      accessorId: text(1),
      expirationTimeMs: count(2),
      rules: texts(3),
    }),
  ),
  read(state, { secretId, datacenter }, watch) {
    listValues(state, policyTable, watch);
    listValues(state, roleTable, watch);
    const secret = secretId === '' ? anonymousToken.secretId : secretId;
    const held = unlessDeleted(tokensOf(state, watch).bySecret(secret));
    const found = held ?? (secret === anonymousToken.secretId ? nobody : undefined);
    const index = tablesIndex(state, tokenTable, roleTable, policyTable);
    if (found === undefined) return { index, value: [] };
    const { accessorId, expirationTimeMs } = found;
    const rules = ruleTextsOf(state, found, datacenter);
    return { index, value: [{ accessorId, expirationTimeMs, rules }] };
  },
};
