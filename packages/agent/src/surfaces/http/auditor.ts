import { type Clock, type Rng, randomUuid } from '@konsul/runtime/internal';
import type { AuditSettings } from '../../config/access-settings.js';
import { defaultTokenOf, type TokenHolder } from '../../config/own-tokens.js';
import { shownToken } from '../../kit/http/api-request.js';
import type { AgentAuthorizer } from '../../request/authorizer.js';
import type { AuditTrail } from '../../telemetry/audit-trail.js';
import type { Incoming } from './incoming.js';

/** Called with each incoming request. @returns a function to call with the status of the answer. */
export type Auditor = (incoming: Incoming) => (status: number) => void;

export interface AuditorOptions {
  readonly trail: AuditTrail;
  readonly authorizer: AgentAuthorizer;
  readonly config: TokenHolder<'default'> & { readonly audit: Pick<AuditSettings, 'logsReads'> };
  readonly clock: Clock;
  readonly rng: Rng;
}

/** Methods that change nothing. */
const READS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS']);
/** Each built-in proxy calls this path every 10 s, so its calls count as reads. */
const HEARTBEAT_PATH = '/v1/agent/sidecar/';

/**
 * Creates an auditor that records every write, and every request that is refused with status 401 or
 * 403. Other reads are only recorded if the configuration demands it.
 */
export function createAuditor({ trail, authorizer, config, clock, rng }: AuditorOptions): Auditor {
  return ({ message, target, callerAddress }) => {
    const { method = '', headers } = message;
    const token = shownToken(target.query, headers) || defaultTokenOf(config);
    const isRead = READS.has(method) || target.path.startsWith(HEARTBEAT_PATH);
    // Look up the token before the request is answered: the request may delete its own token.
    const asked = isRead ? undefined : accessorOf(authorizer, token);
    return (status) => {
      const isRefused = status === 401 || status === 403;
      if (isRead && !isRefused && !config.audit.logsReads) return;
      const atWallMs = clock.wallMs();
      void (asked ?? accessorOf(authorizer, token)).then((accessorId) =>
        trail.note({
          id: randomUuid(rng),
          atWallMs,
          accessorId,
          method,
          path: target.path,
          query: target.query,
          callerAddress,
          userAgent: headers['user-agent'] ?? '',
          status,
        }),
      );
    };
  };
}

/** The accessor id of a token; empty if the token is unknown or cannot be looked up. */
async function accessorOf(authorizer: AgentAuthorizer, token: string): Promise<string> {
  try {
    return (await authorizer.permissionsOf(token)).bearer?.accessorId ?? '';
  } catch {
    return '';
  }
}
