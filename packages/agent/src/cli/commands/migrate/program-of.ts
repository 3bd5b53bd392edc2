import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import type { CommandClient } from '../../http-client.js';

/** The facts of `/v1/agent/self` that both programs report. */
export interface AgentFacts {
  readonly version: string;
  readonly datacenter: string;
  /** The configured primary datacenter; empty if there is none. */
  readonly primary: string;
  /** Whether the agent has a port from which Envoy gets its configuration. */
  readonly servesEnvoy: boolean;
}

/**
 * Makes sure that a client reaches the expected program. Both have the same API and ports, and a
 * comparison of one with itself would find no difference.
 *
 * @throws AgentError `INVALID_USAGE` if the other program answers, or if the token is refused.
 */
export async function expectProgram(
  client: CommandClient,
  program: 'Consul' | 'Konsul',
): Promise<AgentFacts> {
  const asked = client.request('GET /v1/agent/self', { accepts: [403] });
  const answer = await attempt(`Error asking ${program}`, asked);
  if (answer.status === 403) {
    const advice = 'give a management token with -token, -token-file or CONSUL_HTTP_TOKEN';
    throw new AgentError('INVALID_USAGE', `The agent refuses: ${answer.text().trim()}; ${advice}`);
  }
  const self = answer.json();
  const found = 'KonsulVersion' in self.Config ? 'Konsul' : 'Consul';
  if (found !== program) {
    throw new AgentError('INVALID_USAGE', `this is ${found}: name an agent of ${program}`);
  }
  const debug = (self.DebugConfig ?? {}) as Record<string, unknown>;
  const servesEnvoy = Number(debug['GRPCPort']) > 0 || Number(debug['GRPCTLSPort']) > 0;
  const primary = String(self.Config.PrimaryDatacenter || debug['PrimaryDatacenter'] || '');
  const { Version: version, Datacenter: datacenter } = self.Config;
  return { version, datacenter, primary, servesEnvoy };
}
