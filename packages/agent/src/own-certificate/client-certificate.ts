import type { FederationRouter } from '@konsul/federation-router';
import {
  type Clock,
  createOccasionalLog,
  type Disk,
  type Logger,
  type Rng,
} from '@konsul/runtime/internal';
import type { Serf } from '@konsul/serf';
import { lifeFrom } from '../certificates/certificate-life.js';
import { issueCertificate } from '../certificates/issue.js';
import { createKey, publicKeyOf } from '../certificates/keys.js';
import { createRequest } from '../certificates/request.js';
import type { AgentContext } from '../cluster/agent-context.js';
import { LAN_AREA_ID } from '../cluster/gossip/pools.js';
import { createRepeater, type Repeater } from '../cluster/repeater.js';
import type { AgentConfig } from '../config/agent-config.js';
import type { GivenTokens } from '../config/own-tokens.js';
import { fetchCertificate } from '../features/mesh/authority/server/fetch-certificate.js';
import { Admission } from '../request/admission.js';
import type { Requester } from '../request/requester.js';
import type { Conditions } from '../telemetry/conditions.js';
import { CertificateStore } from './certificate-store.js';
import type { CertifiedAgent } from './closed-cluster-certificate.js';
import { isCertificateDue, isCertificateUsable } from './fetched-certificate-rule.js';
import { PersistedRoots } from './persisted-roots.js';

const COMMON_NAME_LENGTH_MAX = 64;
const DAY_MS = 86_400_000;
const LOOK_INTERVAL_MS = 10_000;
/**
 * The pause before requesting another certificate if the servers refuse the one that they have just
 * issued. They would refuse the next one, too.
 */
const REFUSAL_PAUSE_MS = 5000;
const WAITING = 'this agent has no certificate yet';
const NOBODY_TO_ASK = `${WAITING}: no server is known to ask`;

/** The dependencies that a client agent needs to manage its certificate. */
export interface ClientCertificateWorld {
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly conditions: Conditions;
  readonly disk?: Disk;
}

/** The parts of a client agent that reach its cluster. */
export interface KnownCluster {
  readonly context: AgentContext;
  readonly router: FederationRouter;
  readonly lan: Serf;
}

/** The part of a client agent that gets its certificate, and perhaps tokens, from the servers. */
export interface ClientIdentity {
  readonly admission: Admission;
  /** Why calls fail, while the servers refuse to enrol this agent. */
  readonly refusal?: string | undefined;
  /** Whether this agent has the working token of another machine that runs. */
  readonly isCopy?: boolean;
  readonly tokens?: GivenTokens | undefined;
  /** Whether the servers say that this agent's name or node id is not its own. */
  readonly isNameRefused?: boolean;
  /** Takes the configuration of a reload, before the agent uses it. */
  prepare?(config: AgentConfig): Promise<void>;
  reloaded?(): void;
  /** @returns the requester for the rest of the agent. */
  connect(cluster: KnownCluster, requester: Requester): Requester;
  /** Sets the function to call when the catalogue may accept what it has refused. */
  onRightsChanged?(listener: () => void): void;
  /** Begins to ask the servers. @returns a function that stops this. */
  renew(agent: CertifiedAgent): () => void;
}

/**
 * Manages the certificate of a client agent that gets it from the servers (`auto_encrypt.tls`).
 * Until the first certificate arrives, the agent runs, but its calls wait. The certificate is
 * stored in the data directory, and renewed after half of its lifetime.
 */
export class ClientCertificate implements ClientIdentity {
  readonly admission: Admission = new Admission();
  readonly #world: ClientCertificateWorld;
  readonly #store: CertificateStore;
  readonly #roots: PersistedRoots;
  #cluster: KnownCluster | undefined;
  #repeater: Repeater | undefined;
  #fetchedAtMs: number | undefined;
  readonly #ending = new AbortController();

  constructor(dataDirectory: string, world: ClientCertificateWorld) {
    this.#world = world;
    this.#store = new CertificateStore(dataDirectory, world.disk);
    this.#roots = new PersistedRoots(this.#store);
  }

  /**
   * Loads the stored roots before the agent starts. If no usable certificate from the servers is
   * stored, makes calls wait for one, and stores a self-signed one so that the HTTPS API can start.
   */
  async begin(config: AgentConfig): Promise<void> {
    await this.#roots.load();
    const nowMs = this.#world.clock.wallMs();
    if (isCertificateUsable(await this.#store.read(), config, nowMs)) return;
    this.admission.deny(WAITING);
    await this.#store.write(await ownCertificate(config.nodeName, nowMs));
  }

  /**
   * Sets the requester through which certificates are requested.
   * @returns a requester for the rest of the agent, which also serves the stored root certificates
   * while no server answers.
   */
  connect(cluster: KnownCluster, requester: Requester): Requester {
    this.#cluster = cluster;
    // Try again, because the new member may be the server that this client waits for. First wait
    // for one turn of the event loop, so that the router knows the member.
    cluster.lan.on('member-join', () => {
      if (this.admission.refusal !== undefined) {
        this.#world.clock.defer(() => this.#repeater?.trigger());
      }
    });
    return this.#roots.behind(requester);
  }

  /**
   * Requests a certificate when it is missing or due, until that succeeds. @returns a function that
   * stops this.
   */
  renew(agent: CertifiedAgent): () => void {
    const log = createOccasionalLog(this.#world);
    const repeater = createRepeater({
      ...this.#world,
      intervalMs: LOOK_INTERVAL_MS,
      task: () => this.#renewIfDue(agent),
      onError: (error) => {
        const cause = error instanceof Error ? error.message : String(error);
        if (this.admission.refusal !== undefined) this.admission.deny(`${WAITING}: ${cause}`);
        this.#world.conditions.raise('certificate-renewal-failing', { evidence: cause });
        // A starting agent waits for its certificate, so its log gives the reason at once.
        if (this.admission.refusal !== undefined)
          log.warn(cause, 'the servers give this agent no certificate', { cause });
      },
    });
    this.#repeater = repeater;
    const stopListening = this.admission.onChanged(() => {
      if (this.admission.refusal !== undefined) repeater.trigger();
    });
    repeater.trigger();
    return () => {
      this.#ending.abort();
      stopListening();
      repeater.stop();
    };
  }

  async #renewIfDue(agent: CertifiedAgent): Promise<void> {
    const { clock, logger, conditions } = this.#world;
    const { config } = agent;
    const { refusal } = this.admission;
    const current = await this.#store.read();
    if (refusal === undefined && !isCertificateDue(current, config, clock.wallMs())) {
      conditions.clear('certificate-renewal-failing');
      return;
    }
    const cluster = this.#cluster;
    const servers = cluster?.router.servers(LAN_AREA_ID, config.datacenter) ?? [];
    if (cluster === undefined || servers.length === 0) {
      if (refusal !== undefined) this.admission.deny(NOBODY_TO_ASK);
      conditions.raise('certificate-renewal-failing', { evidence: 'no server is known to ask' });
      return;
    }
    const ageMs = clock.nowMs() - (this.#fetchedAtMs ?? Number.NEGATIVE_INFINITY);
    if (ageMs < REFUSAL_PAUSE_MS) throw new Error('they refuse the one that they gave');
    // A server is known by now, so replace the reason "no server to ask" with "waiting". Keep any
    // other reason, such as an earlier refusal, until the servers answer again.
    if (refusal === NOBODY_TO_ASK) this.admission.deny(WAITING);
    const { dnsNames: dns, ips } = config.autoEncrypt;
    const privateKeyPem = await createKey();
    const requestPem = await createRequest(privateKeyPem, { dns, ips });
    const { signal } = this.#ending;
    const given = await fetchCertificate(cluster.context, { requestPem, signal }, servers);
    await this.#store.write(`${given.certificatePem}${privateKeyPem}`);
    await this.#roots.keep(given);
    this.#fetchedAtMs = clock.nowMs();
    await agent.reload(config);
    this.admission.grant();
    conditions.clear('certificate-renewal-failing');
    logger.info('this agent has a new certificate');
  }
}

/**
 * Makes a self-signed certificate. It proves nothing, but TLS connections need some certificate.
 */
export async function ownCertificate(nodeName: string, nowMs: number): Promise<string> {
  const privateKeyPem = await createKey();
  const certificatePem = await issueCertificate(
    {
      commonName: nodeName.slice(0, COMMON_NAME_LENGTH_MAX),
      names: { dns: ['localhost'], ips: ['127.0.0.1'] },
      ...lifeFrom(nowMs, DAY_MS),
      use: 'peer',
    },
    publicKeyOf(privateKeyPem),
    { privateKeyPem },
  );
  return `${certificatePem}${privateKeyPem}`;
}
