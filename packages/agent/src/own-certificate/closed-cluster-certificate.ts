import { X509Certificate } from 'node:crypto';
import type { Clock, Disk, Logger, Rng } from '@konsul/runtime';
import { isHalfOver } from '../certificates/certificate-life.js';
import { createKey } from '../certificates/keys.js';
import { readCertificate } from '../certificates/read-certificate.js';
import { createRequest } from '../certificates/request.js';
import { createRepeater } from '../cluster/repeater.js';
import { configuredAddresses, reachedAddresses } from '../config/agent-addresses.js';
import type { AgentConfig } from '../config/agent-config.js';
import { nodeConfigHost } from '../config/config-host.js';
import { isEnrolling } from '../config/own-tokens.js';
import type { SecurityFile } from '../config/security-file-fields.js';
import { agentCertify } from '../features/mesh/authority/endpoints.js';
import {
  issueOwnCertificate,
  resolvingNamesOf,
} from '../features/mesh/authority/server/agent-signer.js';
import type { Requester } from '../request/requester.js';
import type { Conditions } from '../telemetry/conditions.js';
import { CertificateStore } from './certificate-store.js';

const LOOK_INTERVAL_MS = 10_000;

/** The dependencies that an agent with a security file needs to manage its certificate. */
export interface CertificateWorld {
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly conditions: Conditions;
  readonly disk?: Disk;
}

/** An agent whose certificates are renewed. */
export interface CertifiedAgent {
  readonly config: AgentConfig;
  readonly requester: Requester | undefined;
  /** Reads the certificate files again and uses them. */
  reload(config: AgentConfig): Promise<void>;
}

/**
 * Makes sure that an agent with a security file has a certificate when it starts. A server issues
 * its own. A client uses the certificate in the security file until a server has issued one for it.
 */
export async function prepareCertificates(
  config: AgentConfig,
  world: CertificateWorld,
): Promise<void> {
  const { security: file, dataDirectory } = config;
  if (file === undefined || dataDirectory === undefined) return;
  const store = new CertificateStore(dataDirectory, world.disk);
  await store.trust(file.roots);
  if (isEnrolling(config)) return;
  const current = await store.read();
  const nowMs = world.clock.wallMs();
  if (file.role === 'server') {
    const isUsable = !isDue(current, file, nowMs) && isNamed(current, config);
    if (isUsable) return await addResolvingNames(store, file, config, world);
    const issued = await issueOwnCertificate(file, config, nowMs).catch((error: unknown) => {
      // An expired authority must not keep a server from its data. The renewals report it.
      const isOver = [file.certificate, ...file.roots].some((pem) => !isValid(pem, nowMs));
      if (current === undefined || !isOver) throw error;
      return current;
    });
    await store.write(issued);
  } else if (!isValid(current, nowMs)) await store.write(`${file.certificate}\n${file.key}`);
}

/** Reissues a usable certificate that lacks these names. A failure must not keep the server from starting. */
async function addResolvingNames(
  store: CertificateStore,
  file: SecurityFile,
  config: AgentConfig,
  { clock, logger }: CertificateWorld,
): Promise<void> {
  const names = resolvingNamesOf(file, config);
  if (hasNames(await store.read(), names)) return;
  try {
    await store.write(await issueOwnCertificate(file, config, clock.wallMs()));
  } catch (error) {
    const text = "this server's certificate lacks a name until its next renewal or start";
    logger.warn(text, { name: names.join(), error });
  }
}

/**
 * Renews the certificate of an agent after half of its life. @returns a function that stops this.
 */
export function renewCertificates(agent: CertifiedAgent, world: CertificateWorld): () => void {
  if (agent.config.security === undefined) return () => undefined;
  // A configured address that is missing from the certificate triggers at most one renewal. The
  // servers may refuse to include that address, and the agent would otherwise renew forever.
  let isNameDue = !agent.config.isServer;
  const repeater = createRepeater({
    ...world,
    intervalMs: LOOK_INTERVAL_MS,
    async task() {
      await renewIfDue(agent, world, isNameDue);
      isNameDue = false;
      if (!isEnrolling(agent.config)) world.conditions.clear('certificate-renewal-failing');
    },
    onError: (evidence) => world.conditions.raise('certificate-renewal-failing', { evidence }),
  });
  repeater.trigger();
  return () => repeater.stop();
}

async function renewIfDue(
  agent: CertifiedAgent,
  world: CertificateWorld,
  isNameDue: boolean,
): Promise<void> {
  const { config, requester } = agent;
  const { security: file, dataDirectory } = config;
  if (file === undefined || dataDirectory === undefined || isEnrolling(config)) return;
  const store = new CertificateStore(dataDirectory, world.disk);
  const current = await store.read();
  const isOther = isBorrowed(current, file, config) || (isNameDue && !isNamed(current, config));
  if (!isOther && !isDue(current, file, world.clock.wallMs())) return;
  if (file.role === 'server') {
    await store.write(await issueOwnCertificate(file, config, world.clock.wallMs()));
  } else {
    if (requester === undefined) return;
    await store.write(await askForCertificate(requester, config, file));
  }
  await agent.reload(config);
  world.logger.info('this agent has a new certificate');
}

/** Requests a certificate from the servers. The private key stays on this machine. */
async function askForCertificate(
  requester: Requester,
  config: AgentConfig,
  file: SecurityFile,
): Promise<string> {
  const privateKeyPem = await createKey();
  const ips = reachedAddresses(config, nodeConfigHost);
  const requestPem = await createRequest(privateKeyPem, { dns: ['localhost'], ips });
  const certificatePem = await requester.serve(
    agentCertify,
    { name: config.nodeName, requestPem },
    { token: file.join_token },
  );
  return `${certificatePem}${privateKeyPem}`;
}

/** Whether a new certificate is needed: there is no usable one, or half of its life is over. */
export function isDue(current: string | undefined, file: SecurityFile, nowMs: number): boolean {
  if (current === undefined) return true;
  try {
    const certificate = new X509Certificate(current);
    // Servers sign their own certificates, so renew a server's certificate if the signing key in
    // its security file has changed. Also renew it if its authority key identifier is wrong. The
    // data directory of an early release can hold such a certificate, and other programs refuse them.
    const signer = file.role === 'server' ? new X509Certificate(file.certificate) : undefined;
    if (signer && !(certificate.checkIssued(signer) && certificate.verify(signer.publicKey)))
      return true;
    // Renew the certificate if it was issued for the other role. This happens when a client's data
    // directory is reused for a server, or the reverse.
    const isServers = certificate.subjectAltName?.includes('DNS:server.') === true;
    if (isServers !== (file.role === 'server')) return true;
    return isHalfOver(readCertificate(current), nowMs);
  } catch {
    return true;
  }
}

/** Whether a certificate contains the domain and all addresses of its agent's configuration. */
export function isNamed(
  current: string | undefined,
  config: Parameters<typeof configuredAddresses>[0] & Pick<AgentConfig, 'datacenter' | 'domain'>,
): boolean {
  if (current === undefined) return false;
  const certificate = new X509Certificate(current);
  const names = certificate.subjectAltName?.split(', ') ?? [];
  const place = `${config.datacenter}.${config.domain.replace(/\.$/, '')}`;
  return (
    ['server', 'client'].some((role) => names.includes(`DNS:${role}.${place}`)) &&
    configuredAddresses(config).every((ip) => certificate.checkIP(ip) !== undefined)
  );
}

function hasNames(current: string | undefined, wanted: readonly string[]): boolean {
  if (current === undefined) return false;
  const certificate = new X509Certificate(current);
  return wanted.every((name) => certificate.checkHost(name) !== undefined);
}

export function isValid(current: string | undefined, nowMs: number): boolean {
  try {
    return current !== undefined && nowMs < Date.parse(new X509Certificate(current).validTo);
  } catch {
    return false;
  }
}

/** Whether a client still uses the certificate in its security file, which all clients share. */
function isBorrowed(
  current: string | undefined,
  { role }: SecurityFile,
  { datacenter, domain }: AgentConfig,
): boolean {
  if (role === 'server' || current === undefined) return false;
  const name = `client.${datacenter}.${domain.replace(/\.$/, '')}`;
  return new X509Certificate(current).subjectAltName?.includes(`DNS:${name}`) !== true;
}
