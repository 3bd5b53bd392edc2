import type { Codec } from '../../../store/codec.js';
import { count, flag, many, messageCodec, nested, text, texts } from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';
import { type AuthoritySettings, type Root, rootTable, settingsCodec } from './table.js';

/**
 * The trusted roots. The active one comes with the intermediate certificate that signs in this
 * datacenter.
 */
export interface Roots {
  readonly roots: readonly Root[];
  /** The id of the key that signs here; empty if there is none. */
  readonly signingKeyId: string;
  /**
   * The id of the signing key's root. For a moment after a rotation, this is still the former root.
   */
  readonly signingRootId: string;
}

/** Codec of {@link Roots}. */
export const rootsCodec: Codec<Roots> = messageCodec({
  roots: many(1, rootTable.record),
  signingKeyId: text(2),
  signingRootId: text(3),
});

/** The request to certify a key that the caller made. */
export interface SigningRequest {
  /** The name of the service, or of the agent's node. */
  readonly name: string;
  /** The certificate request (PKCS #10), in PEM. */
  readonly requestPem: string;
}

/** Codec of {@link SigningRequest}. */
export const signingRequestCodec: Codec<SigningRequest> = messageCodec({
  name: text(1),
  requestPem: text(2),
});

/** The request to certify another authority with the key of a root. */
export interface RootSigningRequest extends SigningRequest {
  readonly rootId: string;
  /** A new root to cross-sign. If it is empty, the request is for the intermediate of `name`. */
  readonly successorPem: string;
}

/** A {@link RootSigningRequest} from a member to the primary, or from there to the key's holder. */
export interface RootSigningCall extends RootSigningRequest {
  readonly from: string;
  /** Prove that `from` is a member of the federation, and has sent this request. */
  readonly seals: readonly Uint8Array[];
}

/** Codec of {@link RootSigningCall}. */
export const rootSigningCallCodec: Codec<RootSigningCall> = messageCodec({
  name: text(1),
  requestPem: text(2),
  rootId: text(3),
  successorPem: text(4),
  from: text(5),
  seals: many(6, ownBytesCodec),
});

/**
 * The request of a client agent for the certificate with which it proves its identity to servers.
 */
export interface ClientSigningRequest extends SigningRequest {
  /** The datacenter that the agent is configured for. */
  readonly datacenter: string;
}

/** Codec of {@link ClientSigningRequest}. */
export const clientSigningRequestCodec: Codec<ClientSigningRequest> = messageCodec({
  name: text(1),
  requestPem: text(2),
  datacenter: text(3),
});

/** The answer to a {@link ClientSigningRequest}. */
export interface SignedClientCertificate {
  /** The certificate, followed by the intermediates between it and its root. */
  readonly certificatePem: string;
  /** The roots that services on the agent's machine trust. */
  readonly roots: Roots;
  /** The index of the state in which the roots were read. */
  readonly index: number;
}

/** Codec of {@link SignedClientCertificate}. */
export const clientCertificateCodec: Codec<SignedClientCertificate> = messageCodec({
  certificatePem: text(1),
  roots: nested(2, rootsCodec),
  index: count(3),
});

/** An issued certificate. */
export interface SignedCertificate {
  /** The certificate, followed by the intermediates between it and its root. */
  readonly certificatePem: string;
  /** The id of its root. */
  readonly rootId: string;
  /** The index of the state in which it was signed. */
  readonly index: number;
  /** All trusted roots. */
  readonly rootPems: readonly string[];
}

/** Codec of {@link SignedCertificate}. */
export const signedCertificateCodec: Codec<SignedCertificate> = messageCodec({
  certificatePem: text(1),
  rootId: text(2),
  index: count(3),
  rootPems: texts(4),
});

/** Changes an authority. */
export interface AuthorityChange {
  readonly settings: AuthoritySettings;
  /**
   * A private key and a root certificate that the operator supplies. Each is empty if it is not
   * given.
   */
  readonly privateKeyPem: string;
  readonly rootPem: string;
  /** Make a new root even if the change needs none. */
  readonly isRootWanted: boolean;
  /** Replace the root even if the former one cannot cross-sign the new one. */
  readonly isForced: boolean;
  /** Accept very short lifetimes, for tests. */
  readonly isTest: boolean;
}

/** Codec of {@link AuthorityChange}. */
export const authorityChangeCodec: Codec<AuthorityChange> = messageCodec({
  settings: nested(1, settingsCodec),
  privateKeyPem: text(2),
  rootPem: text(3),
  isRootWanted: flag(4),
  isForced: flag(5),
  isTest: flag(6),
});
