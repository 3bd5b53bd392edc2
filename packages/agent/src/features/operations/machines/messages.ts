import type { Codec } from '../../../store/codec.js';
import { count, flag, listCodec, messageCodec, text } from '../../../store/message.js';

/** A machine's request for its token and certificate, the first time and every later time. */
export interface EnrolmentRequest {
  readonly name: string;
  readonly nodeId: string;
  readonly address: string;
  /** The machine's token; empty: it has none. */
  readonly token: string;
  /** Empty in a renewal. */
  readonly enrolmentSecret: string;
  /**
   * A random text from which the servers derive a new token. The machine stores it before it asks,
   * so a repeated request finds the token of the first.
   */
  readonly seed: string;
  readonly requestPem: string;
  /** Whether the machine wants a new certificate even if its token stays. */
  readonly isCertificateDue: boolean;
  /** The certificate that the machine has used so far; empty: none. */
  readonly formerCertificatePem: string;
  /** The signature of the seed by the key of that certificate, in base64. */
  readonly formerSignature: string;
  /** The token with which the agent has written its node before it enrols; empty: none. */
  readonly formerToken: string;
}

export const enrolmentRequestCodec: Codec<EnrolmentRequest> = messageCodec<EnrolmentRequest>({
  name: text(1),
  nodeId: text(2),
  address: text(3),
  token: text(4),
  enrolmentSecret: text(5),
  seed: text(6),
  requestPem: text(7),
  isCertificateDue: flag(8),
  formerCertificatePem: text(9),
  formerSignature: text(10),
  formerToken: text(11),
});

/**
 * Why a machine does not get in. `secret`: it needs the right enrolment secret. `name`: its name or
 * node id is not free.
 */
export type RefusalKind = 'secret' | 'name';

export interface EnrolmentAnswer {
  /** A {@link RefusalKind}; empty: the machine is enrolled. */
  readonly refusal: string;
  readonly reason: string;
  readonly token: string;
  /** Empty if DNS is closed. */
  readonly dnsToken: string;
  /** The new certificate with its chain; empty: the machine keeps its own. */
  readonly certificatePem: string;
}

export const enrolmentAnswerCodec: Codec<EnrolmentAnswer> = messageCodec<EnrolmentAnswer>({
  refusal: text(1),
  reason: text(2),
  token: text(3),
  dnsToken: text(4),
  certificatePem: text(5),
});

/** The part of the state that a machine watches. */
export interface MachineStatus {
  /** Whether the servers ask for a sign of life, or do not know the machine. */
  readonly mustRenew: boolean;
  /** Changes with the services that operators list. */
  readonly listingIndex: number;
}

export const machineStatusCodec: Codec<MachineStatus> = messageCodec<MachineStatus>({
  mustRenew: flag(1),
  listingIndex: count(2),
});

export interface SecretRotation {
  readonly secret: string;
  /** How long the present secret stays valid. */
  readonly keepFormerMs: number;
}

export const secretRotationCodec: Codec<SecretRotation> = messageCodec<SecretRotation>({
  secret: text(1),
  keepFormerMs: count(2),
});

/** One line of `machine list`. */
export interface ListedMachine {
  readonly name: string;
  /** A value of `Machine.Status` of the API. */
  readonly status: string;
  readonly nodeId: string;
  readonly address: string;
  readonly accessorId: string;
  readonly sinceMs: number;
  readonly reason: string;
}

export const machineListCodec: Codec<readonly ListedMachine[]> = listCodec(
  messageCodec<ListedMachine>({
    name: text(1),
    status: text(2),
    nodeId: text(3),
    address: text(4),
    accessorId: text(5),
    sinceMs: count(6),
    reason: text(7),
  }),
);
