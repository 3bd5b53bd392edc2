import { createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import type { PlanAnswers, PlanSource } from '../core/plan-source.js';
import { MeshError } from '../errors.js';
import type { MeshWorld } from './mesh-world.js';
import { PlanFollower } from './plan-follower.js';

/** The agent's answers; undefined if it has none. */
interface Issued {
  readonly leaf: PlanAnswers['GET /v1/agent/connect/ca/leaf/:service'] | undefined;
  readonly roots: PlanAnswers['GET /v1/agent/connect/ca/roots'] | undefined;
  readonly refusal: string | undefined;
}

/** Certificate, key and trusted authorities in the form that a TLS server takes. */
export interface TlsMaterial {
  readonly ca: string[];
  readonly cert: string;
  readonly key: string;
}

/** Keeps the certificate of one service and the authorities of the mesh current. */
export class ServiceIdentity {
  readonly service: string;
  /** Follows all plans of the service, so that they share their reads. It stops with the identity. */
  readonly plans: PlanFollower;
  readonly #listeners = new Set<() => void>();
  #issued: Issued = { leaf: undefined, roots: undefined, refusal: undefined };
  #context: SecureContext | undefined;

  constructor(world: MeshWorld, service: string) {
    this.service = service;
    this.plans = new PlanFollower(world);
  }

  /**
   * Resolves once the agent has answered with the service's certificate and the root certificates.
   */
  async start(): Promise<void> {
    const onPlan = (issued: Issued): void => this.#onChange(issued);
    await this.plans.follow(readIssued, { input: this.service, onPlan, failsFast: true }).started;
  }

  stop(): void {
    this.plans.stop();
  }

  /** The domain that all datacenters of a federation share; part of every identity. */
  get trustDomain(): string {
    return this.#issued.roots?.TrustDomain ?? '';
  }

  /** The agent's answer while it refuses the token a certificate. The service then calls nobody. */
  get refusal(): string | undefined {
    return this.#issued.refusal;
  }

  /** @throws MeshError NOT_READY before the first certificate. */
  get context(): SecureContext {
    if (this.#context !== undefined) return this.#context;
    throw new MeshError(
      'NOT_READY',
      `the agent has given no certificate for "${this.service}" yet`,
    );
  }

  get material(): TlsMaterial {
    const { leaf, roots } = this.#issued;
    const ca = (roots?.Roots ?? []).map(({ RootCert }) => RootCert);
    return { ca, cert: leaf?.CertPEM ?? '', key: leaf?.PrivateKeyPEM ?? '' };
  }

  /**
   * Calls back after each change of the certificate, the authorities or the refusal.
   * @returns a function that removes the listener.
   */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  #onChange(issued: Issued): void {
    if (issued === this.#issued) return;
    this.#issued = issued;
    if (issued.leaf === undefined || issued.roots === undefined) return;
    this.#context = createSecureContext({ ...this.material, minVersion: 'TLSv1.2' });
    for (const listener of this.#listeners) listener();
  }
}

function readIssued(source: PlanSource, service: string): Issued | undefined {
  const leaf = source.read('GET /v1/agent/connect/ca/leaf/:service', { service });
  const roots = source.read('GET /v1/agent/connect/ca/roots');
  return leaf && roots && { leaf: leaf.value, roots: roots.value, refusal: leaf.refusal };
}

/** The URI in the certificate of the other end; empty if there is none. */
export function peerUri(socket: TLSSocket): string {
  const names = socket.getPeerX509Certificate()?.subjectAltName ?? '';
  return /(?:^|, )URI:(spiffe:\/\/[^,"\s]+)/i.exec(names)?.[1] ?? '';
}
