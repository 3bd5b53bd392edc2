import type { ProxyPlan, Upstream } from '@konsul/mesh/core/internal';
import { AgentError } from '../../../errors.js';

/** Node's error for a port or Unix socket that cannot be opened. */
interface ListenError extends NodeJS.ErrnoException {
  readonly address?: string;
  readonly port?: number;
}

/**
 * Waits until ports are open. If one cannot be opened, adds the flag or setting that chooses it to
 * the error. @throws AgentError `LISTEN_FAILED`; other errors pass unchanged.
 */
export async function withPortAdvice<Opened>(
  opening: Promise<Opened>,
  settingOf: (error: ListenError) => string,
): Promise<Opened> {
  return await opening.catch((cause: ListenError) => {
    if (cause.syscall !== 'listen') throw cause;
    const detail = `${cause.message}; choose another address with ${settingOf(cause)}`;
    throw new AgentError('LISTEN_FAILED', detail, { cause });
  });
}

/** The flag of `connect proxy` that chose the port which cannot be opened. */
export function proxyFlagOf(plan: ProxyPlan, error: ListenError): string {
  const upstream = failedUpstream(plan, error);
  return upstream === undefined ? '-listen' : `-upstream for "${upstream.service}"`;
}

/** The setting in a proxy's registration that chose the port which cannot be opened. */
export function proxySettingOf(plan: ProxyPlan, error: ListenError): string {
  const upstream = failedUpstream(plan, error);
  if (upstream === undefined) {
    return 'port in sidecar_service or in the registration of the proxy (or config.bind_port, if set)';
  }
  const key = 'path' in upstream.listen ? 'local_bind_socket_path' : 'local_bind_port';
  return `${key} of the upstream "${upstream.service}"`;
}

function failedUpstream({ upstreams }: ProxyPlan, error: ListenError): Upstream | undefined {
  return upstreams.find(({ listen }) =>
    'path' in listen ? listen.path === error.address : listen.port === error.port,
  );
}
