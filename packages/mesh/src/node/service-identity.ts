import { createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import type { CaRootList, LeafCert } from '@konsul/client';
import type { FollowedValue } from '@konsul/discovery';
import { MeshError } from '../errors.js';
import { followAgent } from './agent-call.js';
import type { MeshWorld } from './mesh-world.js';

/** Certificate, key and trusted authorities in the form that a TLS server takes. */
export interface TlsMaterial {
  readonly ca: string[];
  readonly cert: string;
  readonly key: string;
}

/** Keeps the certificate of one service and the authorities of the mesh current. */
export class ServiceIdentity {
  readonly service: string;
  readonly #followed: readonly FollowedValue[];
  readonly #listeners = new Set<() => void>();
  #leaf: LeafCert | undefined;
  #roots: CaRootList | undefined;
  #context: SecureContext | undefined;

  constructor(world: MeshWorld, service: string) {
    this.service = service;
    const leaf = followAgent(world, 'GET /v1/agent/connect/ca/leaf/:service', {
      params: { service },
      onValue: (value) => this.#onChange(() => (this.#leaf = value)),
    });
    const roots = followAgent(world, 'GET /v1/agent/connect/ca/roots', {
      onValue: (value) => this.#onChange(() => (this.#roots = value)),
    });
    this.#followed = [leaf, roots];
  }

  /**
   * Resolves once the agent has answered with the service's certificate and the root certificates.
   */
  async start(): Promise<void> {
    await Promise.all(this.#followed.map((value) => value.start()));
  }

  stop(): void {
    for (const value of this.#followed) value.stop();
  }

  /** The domain that all datacenters of a federation share; part of every identity. */
  get trustDomain(): string {
    return this.#roots?.TrustDomain ?? '';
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
    const ca = (this.#roots?.Roots ?? []).map(({ RootCert }) => RootCert);
    return { ca, cert: this.#leaf?.CertPEM ?? '', key: this.#leaf?.PrivateKeyPEM ?? '' };
  }

  /**
   * Calls back after each change of the certificate or the authorities.
   * @returns a function that removes the listener.
   */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  #onChange(apply: () => void): void {
    apply();
    if (this.#leaf === undefined || this.#roots === undefined) return;
    this.#context = createSecureContext({ ...this.material, minVersion: 'TLSv1.2' });
    for (const listener of this.#listeners) listener();
  }
}

/** The URI in the certificate of the other end; empty if there is none. */
export function peerUri(socket: TLSSocket): string {
  const names = socket.getPeerX509Certificate()?.subjectAltName ?? '';
  return /(?:^|, )URI:(spiffe:\/\/[^,"\s]+)/i.exec(names)?.[1] ?? '';
}
