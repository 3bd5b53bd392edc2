import { sign, X509Certificate } from 'node:crypto';
import type { RouterServer } from '@konsul/federation-router';
import { isRpcError } from '@konsul/rpc';
import { type Endpoint, formatEndpoint } from '@konsul/runtime/internal';
import { createRequest } from '../certificates/request.js';
import type { AgentContext } from '../cluster/agent-context.js';
import { reachedAddresses } from '../config/agent-addresses.js';
import { nodeConfigHost } from '../config/config-host.js';
import { callUnauthenticated } from '../features/mesh/authority/server/fetch-certificate.js';
import { ENROLMENT_PROTOCOL, machineEnrol } from '../features/operations/machines/endpoints.js';
import type {
  EnrolmentAnswer,
  EnrolmentRequest,
} from '../features/operations/machines/messages.js';
import { type MachineFile, newSeed } from './machine-file.js';

/** The things that a machine can show to the servers. */
export interface Credentials {
  readonly file: MachineFile;
  /** The stored certificate with its key. */
  readonly current: string | undefined;
  /** The key for the next certificate. */
  readonly privateKeyPem: string;
  readonly isCertificateDue: boolean;
  readonly formerToken: string;
  /** Returns the seed for a new token, once that is on the disk. */
  readonly storedSeed: () => Promise<string>;
}

/**
 * Renews with the machine's token. Shows the enrolment secret only if the machine has no token, or the
 * servers do not know it. Rejects if no server answers.
 */
export async function askToEnrol(
  context: AgentContext,
  { file, current, privateKeyPem, isCertificateDue, formerToken, storedSeed }: Credentials,
  via: { readonly servers: readonly RouterServer[]; readonly signal: AbortSignal },
): Promise<EnrolmentAnswer> {
  const { config, nodeId } = context;
  const ips = reachedAddresses(config, nodeConfigHost);
  const renewal: EnrolmentRequest = {
    name: config.nodeName,
    nodeId,
    address: config.advertiseAddress,
    token: file.token,
    enrolmentSecret: '',
    seed: file.seed || newSeed(),
    requestPem: await createRequest(privateKeyPem, { dns: ['localhost'], ips }),
    isCertificateDue,
    formerCertificatePem: '',
    formerSignature: '',
    formerToken: '',
  };
  const options = { ...via, protocol: ENROLMENT_PROTOCOL, token: '', causeOf };
  if (file.token !== '') {
    const answer = await callUnauthenticated(context, machineEnrol, renewal, options);
    if (answer.refusal !== 'secret') return answer;
  }
  const enrolmentSecret = config.security?.enrolment_secret ?? '';
  const seed = await storedSeed();
  const enrolment = { ...renewal, ...proofOf(current, seed), seed, enrolmentSecret, formerToken };
  return await callUnauthenticated(context, machineEnrol, enrolment, options);
}

function proofOf(current: string | undefined, seed: string): Partial<EnrolmentRequest> {
  try {
    return {
      formerCertificatePem: new X509Certificate(current ?? '').toString(),
      formerSignature: sign('sha256', Buffer.from(seed), current ?? '').toString('base64'),
    };
  } catch {
    return {};
  }
}

function causeOf(error: unknown, server: Endpoint): string {
  if (!isRpcError(error)) return error instanceof Error ? error.message : String(error);
  if (error.remote !== undefined) return error.remote.message;
  const isClosed =
    ['UNKNOWN_PROTOCOL', 'CERTIFICATE_REQUIRED'].includes(error.refusalCode ?? '') ||
    /certificate required|handshake failure|closed by peer during hello/.test(error.detail);
  return isClosed
    ? `${formatEndpoint(server)} enrols no machines; the servers need their own file of "konsul secure init -datacenter" first`
    : error.detail;
}
