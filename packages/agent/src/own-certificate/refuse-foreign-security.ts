import { isDeepStrictEqual } from 'node:util';
import type { Clock, Logger } from '@konsul/runtime';
import type { AgentConfig } from '../config/agent-config.js';
import type { ConfigHost } from '../config/config-host.js';
import { foreignSecurity } from '../config/foreign-security.js';
import { agentTokenIn } from '../config/security-file.js';
import type { SecurityFile } from '../config/security-file-fields.js';
import { AgentError } from '../errors.js';
import { tokenRights } from '../features/access/acl/token-rights.js';
import { describeFindings } from '../features/agent-findings.js';
import { machineCheckRoots } from '../features/operations/machines/endpoints.js';
import { RequestError } from '../request/request-error.js';
import type { Requester } from '../request/requester.js';

/** The running agent whose configuration should change. */
export interface ReloadedAgent {
  readonly config: AgentConfig;
  readonly requester: Requester | undefined;
}

/** The objects that {@link refuseForeignSecurity} needs. */
export interface SecurityWorld {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly host: Pick<ConfigHost, 'readText'>;
}

/**
 * Checks that the agent could still reach its cluster with a new security file. Rejects with an
 * AgentError `INVALID_CONFIG` if the file's roots match no certificate in use, or if the servers do
 * not know its join token. A server with a shared file also keeps a root that other agents still need.
 * A file that is already in use is not checked again.
 */
export async function refuseForeignSecurity(
  next: AgentConfig,
  agent: ReloadedAgent,
  { clock, logger, host }: SecurityWorld,
): Promise<void> {
  const running = agent.config.security;
  const { security, securityFile } = next;
  if (running === undefined || security === undefined) return;
  if (isDeepStrictEqual(running, security)) return;
  const name = `security_file ${JSON.stringify(securityFile)}`;
  const refuse = (reason: string): never => {
    const text = `${reason}. The old one stays in force; to use this one anyway, restart the agent or, if the servers still accept it, run: konsul reload -force`;
    throw new AgentError('INVALID_CONFIG', text);
  };
  if (security.datacenter !== undefined && security.datacenter !== agent.config.datacenter) {
    const text = `${name} is for ${security.datacenter}, but this agent runs in ${agent.config.datacenter}`;
    throw new AgentError('INVALID_CONFIG', text);
  }
  const foreign = foreignSecurity(next, host, clock.wallMs());
  if (foreign !== undefined) refuse(foreign);
  const cutOff = await cutOffBy(security, running, agent.requester, logger);
  if (cutOff.length > 0) {
    refuse(
      `${name} drops a root, which would cut off ${cutOff.join('; ')}. First give each agent the new root, and then a certificate below it`,
    );
  }
  const token = agentTokenIn(security);
  if (token === undefined || token === agentTokenIn(running) || agent.requester === undefined)
    return;
  const field = security.format === 1 ? 'join_token' : 'server_token';
  const answer = await askForToken(token, agent.config.datacenter, agent.requester);
  if (answer === 'unknown') refuse(`${name} has a ${field} that the servers do not know`);
  if (answer === 'silence') {
    logger.warn(`no server says whether it knows the ${field} of the new security file`);
  }
}

/** No command takes a root out of the files that datacenters share, so the servers' reload is the last step. */
async function cutOffBy(
  { format, role, roots, management_token: token = '' }: SecurityFile,
  running: SecurityFile,
  requester: Requester | undefined,
  logger: Logger,
): Promise<readonly string[]> {
  const isDropping =
    roots.length < running.roots.length && roots.every((root) => running.roots.includes(root));
  if (format !== 1 || role !== 'server' || !isDropping || requester === undefined) return [];
  const message = 'the new security file drops a root, and not all agents were checked';
  try {
    const findings = await requester.serve(machineCheckRoots, roots, { token });
    const unchecked = describeFindings(findings, 'unchecked');
    if (unchecked.length > 0) logger.warn(message, { unchecked });
    return describeFindings(findings, 'cut-off');
  } catch (error) {
    logger.warn(message, { error });
    return [];
  }
}

/** Asks the leader whether the token exists: another server may not know a new token yet. */
async function askForToken(
  token: string,
  datacenter: string,
  requester: Requester,
): Promise<'known' | 'unknown' | 'silence'> {
  const request = { secretId: token, datacenter };
  try {
    await requester.read(tokenRights, request, { token, consistency: 'default' });
    return 'known';
  } catch (error) {
    if (!(error instanceof RequestError) || error.code !== 'DENIED') return 'silence';
    return error.reason === 'DISABLED' ? 'known' : 'unknown';
  }
}
