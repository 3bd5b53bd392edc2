import type { ServerEndpoint } from '../../../../request/endpoint.js';
import { isMalformed } from '../../../../store/codec.js';
import { federationWrite } from '../endpoints.js';
import type { FederationWriteCall, GlobalWriteResult } from '../messages.js';
import { byRightsAtHome } from '../write-rights.js';
import { globalRequestCodec } from './messages.js';
import { readRequest } from './registry.js';

/** The refusal of a primary that takes only writes of items. Nothing was executed. */
export const NOT_EXECUTING = 'not-executing';

/**
 * Carries a request about global data to the primary. The primary checks the rights again, by the
 * rule of the request's own endpoint, because the sending datacenter may have no access control.
 */
export const federationExecute: ServerEndpoint<FederationWriteCall, GlobalWriteResult> = {
  ...federationWrite,
  name: 'Federation.Execute',
  rule: byRightsAtHome<FederationWriteCall, GlobalWriteResult>({
    ...federationWrite.rule,
    authorise({ command }, state, may) {
      // A primary without access control takes all requests. The rules of some endpoints would
      // answer "ACL support disabled".
      if (may.bearer === undefined) return undefined;
      const sent = globalRequestCodec.decode(command);
      const read = isMalformed(sent) ? undefined : readRequest(state, sent);
      // The handler refuses what cannot be read.
      if (read === undefined) return undefined;
      const { rule } = read.endpoint;
      const denials = rule.denials?.(read.request, state, may);
      return denials === undefined
        ? rule.authorise(read.request, state, may)
        : firstDenial(denials);
    },
  }),
};

/** The text of the first denied operation of a transaction. */
function firstDenial(denials: unknown): string {
  const [first] = denials as readonly { readonly error?: { readonly what: string } }[];
  return first?.error?.what ?? 'Permission denied';
}
