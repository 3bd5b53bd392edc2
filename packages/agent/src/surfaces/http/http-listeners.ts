import type { TlsOptions } from 'node:tls';
import { trustAnchors } from '@konsul/runtime/internal';
import type { AgentConfig } from '../../config/agent-config.js';
import { demandUsable, readListenerPem } from '../../config/certificate-files.js';
import { algorithmOptions } from '../../config/tls-algorithms.js';
import { AgentError } from '../../errors.js';
import { readExpiry } from '../../features/access/acl/agent/token-expiry.js';
import { rightsTtlMs } from '../../features/access/acl/known-tokens.js';
import type { LocalAgent } from '../../features/operations/agent/local-agent.js';
import type { ReadOptions, Requester } from '../../request/requester.js';
import { createAuditTrail } from '../../telemetry/audit-trail.js';
import { createAuditor } from './auditor.js';
import type { HttpServerOptions } from './http-options.js';
import { placeText } from './http-place.js';
import { createHttpServer, type HttpServer } from './http-server.js';
import { type NamedCertificate, ownNameCertificate } from './own-name-certificate.js';

/** The HTTP and HTTPS listeners, one for each configured address. */
export interface HttpListeners {
  /**
   * Starts all listeners. Rejects with AgentError: LISTEN_FAILED if an address cannot be used,
   * INVALID_CONFIG if a certificate cannot be read. In that case no listener stays open.
   *
   * @param unavailable - if given, all requests are refused with status 503 and the reason that
   * this function returns, until `start` is called again without it. A server with
   * `agentless.callers` does not listen until then: a load balancer tries the next server after a
   * refused connection, but passes a 503 on, for which Vault gives up its lock.
   */
  start(unavailable?: () => string): Promise<void>;
  /**
   * Reads and checks the certificates of a configuration, without using them yet.
   *
   * @returns a function that makes new connections use them.
   * @throws AgentError `INVALID_CONFIG` if they cannot be used.
   */
  prepareReload(config: AgentConfig): () => void;
  stop(): Promise<void>;
}

/** The objects that the listeners need. */
export interface HttpListenersOptions {
  readonly config: AgentConfig;
  readonly requester: Requester;
  readonly local: LocalAgent;
  readonly context: Required<
    Pick<HttpServerOptions, 'clock' | 'rng' | 'logger' | 'metrics' | 'turns' | 'offload'>
  > &
    Pick<HttpServerOptions, 'tracer' | 'network' | 'cacheShare'>;
}

/** Creates the listeners, without starting them. */
export function createHttpListeners(options: HttpListenersOptions): HttpListeners {
  const { config, requester, local, context } = options;
  const started: HttpServer[] = [];
  const trail = config.audit.isEnabled ? createAuditTrail(config.audit, context) : undefined;
  const audit = trail && createAuditor({ ...context, trail, config, authorizer: local.authorizer });
  // Use the settings object as the version of the configuration: every reload and every change of a
  // token creates a new object.
  const configVersion = (): unknown => config.settings;
  let reason: (() => string) | undefined;
  const whyUnavailable = (): string | undefined => reason?.();
  const { readHeaderTimeoutMs, readTimeoutMs, idleTimeoutMs } = config.http;
  const shared = {
    ...context,
    config,
    configVersion,
    requester,
    local,
    audit,
    whyUnavailable,
    limits: {
      // Node.js refuses a longer timeout for the headers than for the whole request.
      headerTimeoutMs: Math.ceil(Math.min(readHeaderTimeoutMs, readTimeoutMs)),
      requestTimeoutMs: Math.ceil(readTimeoutMs),
      keepAliveTimeoutMs: Math.ceil(idleTimeoutMs),
    },
    rightsTtlMs: (): number => (config.acl.isEnabled === true ? rightsTtlMs(config.acl) : Infinity),
    deniesWhenDown: (): boolean => config.acl.downPolicy === 'deny',
    isRefused: (): boolean => local.enrolmentRefusal?.() !== undefined,
    keepsForDays: (): boolean => config.dns.useCache,
    readExpiry: async (caller: ReadOptions): Promise<number | undefined> =>
      config.acl.isEnabled === true && caller.token ? await readExpiry(requester, caller) : 0,
  };
  let named: NamedCertificate | undefined;
  const SNICallback: NonNullable<TlsOptions['SNICallback']> = (name, use) =>
    use(null, name.toLowerCase() === named?.name ? named.context : undefined);
  const stop = async (): Promise<void> => {
    await Promise.all(started.splice(0).map((server) => server.stop()));
    await trail?.settled();
  };
  return {
    async start(unavailable): Promise<void> {
      reason = unavailable;
      const isBalanced = (config.agentless?.callers.length ?? 0) > 0;
      if (started.length > 0 || (isBalanced && unavailable !== undefined)) return;
      const { http, https, httpSockets } = config.listeners;
      const rights = config.unixSockets;
      const tls =
        https.length === 0
          ? undefined
          : loadCertificate('tls.https', config.tls.https, config.limits);
      named = tls && ownNameCertificate(config, tls);
      const wanted: HttpServerOptions[] = [
        ...http.map((listen) => ({ ...shared, listen })),
        ...httpSockets.map((path) => ({ ...shared, listen: { path, rights } })),
        ...(tls === undefined
          ? []
          : https.map((listen) => ({ ...shared, listen, tls: { ...tls, SNICallback } }))),
      ];
      try {
        for (const options of wanted) {
          const server = createHttpServer(options);
          const place = await server.start();
          started.push(server);
          const protocol = options.tls === undefined ? 'HTTP' : 'HTTPS';
          context.logger.info('listening', { protocol, address: placeText(place) });
        }
      } catch (error) {
        await stop();
        throw error;
      }
    },
    prepareReload(next): () => void {
      if (config.listeners.https.length === 0) return () => undefined;
      const tls = loadCertificate('tls.https', next.tls.https, next.limits);
      demandUsable('tls.https', tls);
      const nextNamed = ownNameCertificate(next, tls);
      return () => {
        named = nextNamed;
        for (const server of started) server.useCertificate(tls);
      };
    },
    stop,
  };
}

/** @param section - for messages, for example `tls.https`. */
export function loadCertificate(
  section: string,
  listener: AgentConfig['tls']['https'],
  limits: AgentConfig['limits'],
): NonNullable<HttpServerOptions['tls']> {
  const { verifyIncoming, minVersion } = listener;
  const pem = readListenerPem(section, listener);
  // Demand a configured authority: without one, Node.js would accept client certificates from every
  // public authority.
  if (verifyIncoming && pem.ca === undefined) {
    throw new AgentError('INVALID_CONFIG', `${section}.verify_incoming needs ca_file or ca_path`);
  }
  return {
    // If there is no certificate yet, the port is open, but every TLS handshake fails.
    ...pem,
    ...(pem.ca === undefined ? {} : { ca: trustAnchors(pem.ca) }),
    ...algorithmOptions(listener),
    requestCert: verifyIncoming,
    rejectUnauthorized: verifyIncoming,
    minVersion: minVersion === 'TLSv1_3' ? 'TLSv1.3' : 'TLSv1.2',
    handshakeTimeout: limits.httpsHandshakeTimeoutMs,
  };
}
