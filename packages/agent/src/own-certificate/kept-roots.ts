import { caRoots } from '../features/mesh/authority/endpoints.js';
import type { SignedClientCertificate } from '../features/mesh/authority/messages.js';
import { clientCertificateCodec } from '../features/mesh/authority/messages.js';
import type { ReadAnswer, RequestGateway } from '../request/gateway.js';
import { isMalformed } from '../store/codec.js';
import type { CertificateStore } from './certificate-store.js';

const ROOTS_FILE = 'service-roots';

/**
 * The root certificates that services of this machine trust, stored with the agent's own
 * certificate. With them the agent can answer requests for the roots before it has found a server.
 */
export class KeptRoots {
  readonly #store: CertificateStore;
  #kept: Pick<SignedClientCertificate, 'roots' | 'index'> | undefined;

  constructor(store: CertificateStore) {
    this.#store = store;
  }

  async load(): Promise<void> {
    const bytes = await this.#store.readBytes(ROOTS_FILE);
    const kept = bytes && clientCertificateCodec.decode(bytes);
    // Ignore a file that cannot be decoded: the roots come again with the next certificate.
    if (kept !== undefined && !isMalformed(kept)) this.#kept = kept;
  }

  async keep({ roots, index }: SignedClientCertificate): Promise<void> {
    this.#kept = { roots, index };
    const bytes = clientCertificateCodec.encode({ certificatePem: '', roots, index });
    await this.#store.writeBytes(bytes, ROOTS_FILE);
  }

  /**
   * Wraps a gateway so that it falls back to the stored roots if no server answers and the caller
   * accepts a stale answer.
   */
  behind(gateway: RequestGateway): RequestGateway {
    return {
      read: async (endpoint, request, options = {}) => {
        const { consistency, minIndex = 0 } = options;
        const isKept = endpoint.name === caRoots.name && consistency === 'stale' && minIndex === 0;
        if (!isKept) return await gateway.read(endpoint, request, options);
        try {
          return await gateway.read(endpoint, request, options);
        } catch (error) {
          if (this.#kept === undefined) throw error;
          return answerOf(this.#kept) as ReadAnswer<never>;
        }
      },
      write: (endpoint, request, options) => gateway.write(endpoint, request, options),
      serve: (endpoint, request, options) => gateway.serve(endpoint, request, options),
    };
  }
}

function answerOf({
  roots,
  index,
}: Pick<SignedClientCertificate, 'roots' | 'index'>): ReadAnswer<SignedClientCertificate['roots']> {
  const age = { lastContactMs: 0, isLeaderKnown: false, consistency: 'stale' } as const;
  return { value: roots, index: Math.max(1, index), ...age };
}
