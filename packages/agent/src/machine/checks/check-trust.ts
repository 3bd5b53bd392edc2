import type { SecureContext } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import type { Clock, Logger } from '@konsul/runtime';
import type { AgentConfig } from '../../config/agent-config.js';
import { demandUsable, readListenerPem } from '../../config/certificate-files.js';
import {
  createMachineTrust,
  type MachineTrust,
  machineContext,
} from '../../outgoing/machine-trust.js';

const SECTION = 'tls.internal_rpc';
/** Reloads and renewals replace the agent's files, so they are read again after this time. */
const READ_INTERVAL_MS = 10_000;

export interface CheckTrustOptions {
  readonly config: Pick<AgentConfig, 'enableAgentTlsForChecks' | 'tls'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * The TLS context of checks. It trusts the machine's CAs. With `enable_agent_tls_for_checks` it also
 * trusts the agent's CA, and presents the agent's certificate. While the agent's files cannot be
 * used, the last context stays.
 */
export function createCheckTrust({ config, clock, logger }: CheckTrustOptions): MachineTrust {
  const machineTrust = createMachineTrust(process.env, logger);
  if (!config.enableAgentTlsForChecks) return machineTrust;
  let last: { readonly pem: object; readonly context: Promise<SecureContext> } | undefined;
  let nextReadMs = Number.NEGATIVE_INFINITY;
  const read = (): void => {
    const pem = readListenerPem(SECTION, config.tls.internalRpc);
    if (isDeepStrictEqual(pem, last?.pem)) return;
    demandUsable(SECTION, pem);
    last = { pem, context: machineContext(process.env, logger, pem) };
  };
  return () => {
    if (clock.nowMs() >= nextReadMs) {
      nextReadMs = clock.nowMs() + READ_INTERVAL_MS;
      try {
        read();
      } catch (error) {
        logger.warn("checks cannot use the agent's certificate files", { error });
      }
    }
    return last?.context ?? machineTrust();
  };
}
