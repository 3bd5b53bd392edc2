import { readFileSync } from 'node:fs';
import { type Endpoint, formatEndpoint, machineAddresses } from '@konsul/runtime/internal';
import { isSerfError } from '@konsul/serf';
import { AgentError } from '../errors.js';

/**
 * Opens a listener, and converts every failure into an AgentError.
 *
 * @param surface the name that operators know, such as `DNS`.
 * @throws AgentError `LISTEN_FAILED` with surface, address and cause; `START_FAILED` if the cause
 * is not the address but a gossip pool that refused its settings, such as tags that are too large.
 */
export async function openListener<Opened>(
  surface: string,
  endpoint: Endpoint | string,
  open: () => Promise<Opened>,
): Promise<Opened> {
  try {
    return await open();
  } catch (cause) {
    if (isSerfError(cause)) {
      throw new AgentError('START_FAILED', `${surface} cannot be started: ${cause.detail}`, {
        cause,
      });
    }
    const reason = cause instanceof Error ? cause.message : String(cause);
    const place = typeof endpoint === 'string' ? endpoint : formatEndpoint(endpoint);
    const detail = `${surface} (${place}) cannot be opened: ${reason}`;
    throw new AgentError('LISTEN_FAILED', detail, { cause });
  }
}

/**
 * The address to bind for a configured one. As in Consul, `0.0.0.0` stands for all addresses of both
 * IP versions, so it becomes `::` on a machine whose IPv6 sockets also take IPv4.
 */
export function listenHost(host: string): string {
  return host === '0.0.0.0' && hasDualStack() ? '::' : host;
}

function hasDualStack(): boolean {
  try {
    if (!machineAddresses().some(({ isIpv6 }) => isIpv6)) return false;
    if (process.platform === 'darwin' || process.platform === 'win32') return true;
    // Node leaves it to the system whether a UDP socket on `::` takes IPv4.
    return readFileSync('/proc/sys/net/ipv6/bindv6only', 'utf8').trim() === '0';
  } catch {
    return false;
  }
}
