import type { Duration, Float64, RaftIndexes, ReadQuery, TextMap, Timestamp } from './shared.js';

/** A root certificate of the service mesh. */
export interface CaRoot extends RaftIndexes {
  readonly ID: string;
  readonly Name: string;
  /** The low 53 bits of the certificate's serial number. */
  readonly SerialNumber: number;
  /** The id of the key that signs leaf certificates; empty unless the root is active. */
  readonly SigningKeyID: string;
  /** The first label of the trust domain. */
  readonly ExternalTrustDomain: string;
  readonly NotBefore: Timestamp;
  readonly NotAfter: Timestamp;
  /** In PEM. */
  readonly RootCert: string;
  /** In PEM. */
  readonly IntermediateCerts: readonly string[] | null;
  /** Whether new certificates chain to this root. At most one root is active. */
  readonly Active: boolean;
  readonly PrivateKeyType: string;
  readonly PrivateKeyBits: number;
}

/** The root certificates that the mesh trusts. */
export interface CaRootList {
  readonly ActiveRootID: string;
  /** The host in the SPIFFE ids of the mesh. */
  readonly TrustDomain: string;
  readonly Roots: readonly CaRoot[] | null;
}

/** The certificate of a service, with its private key. */
export interface LeafCert extends RaftIndexes {
  readonly SerialNumber: string;
  /** The certificate, followed by its intermediate certificates. */
  readonly CertPEM: string;
  readonly PrivateKeyPEM: string;
  readonly Service: string;
  /** The SPIFFE id in the certificate. */
  readonly ServiceURI: string;
  readonly ValidAfter: Timestamp;
  readonly ValidBefore: Timestamp;
}

/** The settings of the built-in certificate authority. A write gives a missing one its default. */
export interface CaProviderConfig {
  readonly LeafCertTTL?: Duration;
  readonly IntermediateCertTTL?: Duration;
  readonly RootCertTTL?: Duration;
  /** `ec` or `rsa`. */
  readonly PrivateKeyType?: string;
  readonly PrivateKeyBits?: number;
  /** The key of a root of your own, in PEM. Answers never have it. */
  readonly PrivateKey?: string;
  /** A root of your own, in PEM. Answers never have it. */
  readonly RootCert?: string;
  /** The limit of certificates that are signed in a second; 0: none. */
  readonly CSRMaxPerSecond?: Float64;
  /** The limit of certificates that are signed at once; 0: none. */
  readonly CSRMaxConcurrent?: number;
  /** Allows short lifetimes, for tests. */
  readonly SkipValidate?: boolean;
}

/** The configuration of the certificate authority as its writer gives it. */
export interface CaConfigDefinition {
  /** Konsul has only `consul`. */
  readonly Provider?: string;
  readonly Config?: CaProviderConfig;
  /** Changes the root even if the old one cannot cross-sign the new one. */
  readonly ForceWithoutCrossSigning?: boolean;
}

/** The configuration of the certificate authority. */
export interface CaConfig extends CaConfigDefinition, RaftIndexes {
  readonly Provider: string;
  readonly Config: CaProviderConfig;
  readonly State: TextMap | null;
}

/** The routes of the certificate authority. */
export interface ConnectRoutes {
  'GET /v1/connect/ca/roots': { query: ReadQuery; response: CaRootList };
  'GET /v1/connect/ca/roots?pem=true': { query: ReadQuery; response: Uint8Array };
  'GET /v1/agent/connect/ca/roots': { query: ReadQuery; response: CaRootList };
  'GET /v1/agent/connect/ca/roots?pem=true': { query: ReadQuery; response: Uint8Array };
  /** A blocking query returns when the agent has renewed the certificate. */
  'GET /v1/agent/connect/ca/leaf/:service': {
    query: Pick<ReadQuery, 'index' | 'wait'>;
    response: LeafCert;
  };
  'GET /v1/connect/ca/configuration': { query: ReadQuery; response: CaConfig };
  'PUT /v1/connect/ca/configuration': {
    query: { readonly rotate?: boolean };
    body: CaConfigDefinition;
  };
}
