import type { Disk, Logger } from '@konsul/runtime';
import type { AgentConfig } from '../config/agent-config.js';
import { fetchedCertificate } from '../config/auto-encrypt.js';
import { nodeConfigHost } from '../config/config-host.js';
import type { Host } from '../host.js';
import type { Conditions } from '../telemetry/conditions.js';
import type { ClientIdentity } from './client-certificate.js';
import type { CertifiedAgent } from './closed-cluster-certificate.js';
import type { ReloadedAgent } from './refuse-foreign-security.js';

/**
 * Manages the certificates that agents obtain and renew automatically. The code for this is loaded
 * lazily, only by agents that use it.
 */
export function systemCertificates(
  { clock, rng }: Host,
  logger: Logger,
  conditions: Conditions,
  disk?: Disk,
): {
  /**
   * Prepares the certificate of an agent with a security file, before the agent starts or uses a
   * new configuration.
   */
  prepare(config: AgentConfig): Promise<void>;
  /**
   * Rejects if the agent could not reach its cluster with the security file of a new configuration.
   */
  refuseForeign(config: AgentConfig, agent: ReloadedAgent): Promise<void>;
  /**
   * If the agent has a security file, keeps renewing its certificate while it runs.
   *
   * @returns a function that stops the renewals.
   */
  renew(agent: CertifiedAgent): Promise<() => void>;
  /**
   * Prepares the certificate of a client that gets it from the servers, before the client starts;
   * undefined for all other agents.
   */
  ofClient(config: AgentConfig): Promise<ClientIdentity | undefined>;
} {
  const world = { clock, rng, logger, conditions, ...(disk && { disk }) };
  const load = (): Promise<typeof import('./closed-cluster-certificate.js')> =>
    import('./closed-cluster-certificate.js');
  return {
    async prepare(config) {
      if (config.security === undefined) return;
      await (await load()).prepareCertificates(config, world);
    },
    async refuseForeign(config, agent) {
      if (config.security === undefined) return;
      const { refuseForeignSecurity } = await import('./refuse-foreign-security.js');
      await refuseForeignSecurity(config, agent, { ...world, host: nodeConfigHost });
    },
    async renew(agent) {
      if (agent.config.security === undefined) return () => undefined;
      return (await load()).renewCertificates(agent, world);
    },
    async ofClient(config) {
      const { dataDirectory } = config;
      if (dataDirectory === undefined) return undefined;
      if (config.security !== undefined && !config.isServer) {
        const { Enrolment } = await import('./enrolment.js');
        const enrolment = new Enrolment(dataDirectory, world);
        await enrolment.begin(config);
        return enrolment;
      }
      if (fetchedCertificate(config) === undefined) return undefined;
      const { ClientCertificate } = await import('./client-certificate.js');
      const certificate = new ClientCertificate(dataDirectory, world);
      await certificate.begin(config);
      return certificate;
    },
  };
}
