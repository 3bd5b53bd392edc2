import type { Clock } from '@konsul/runtime';
import { withLibrary } from '../../../../certificates/load-library.js';
import type { AgentConfig } from '../../../../config/agent-config.js';
import type { Offload } from '../../../../host.js';
import { createLiveBucket } from '../../../../kit/live-bucket.js';
import { RequestError } from '../../../../request/request-error.js';
import { type State, tablesIndex, treeOf } from '../../../../store/state.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { rootsOf } from '../endpoints.js';
import type {
  ClientSigningRequest,
  SignedCertificate,
  SignedClientCertificate,
  SigningRequest,
} from '../messages.js';
import { authoritySettings } from '../settings.js';
import { type Root, rootKey, rootTable, type SignerDefinition, signerTable } from '../table.js';
import { rootPemsOf } from '../trusted-roots.js';
import { LINK_COUNT_MAX } from './root-certificates.js';
import type { SigningPlace } from './sign-request.js';
import { signingLife } from './signing-life.js';
import { SigningTurns } from './signing-turns.js';

export interface SigningHandlerOptions {
  readonly config: Pick<AgentConfig, 'datacenter' | 'connect' | 'autoEncrypt' | 'domain'>;
  readonly state: () => State;
  readonly clock: Clock;
  readonly offload: Offload;
  /** Creates the certificate authority if necessary, and waits briefly until `isHere` is true. */
  readonly found: (isHere: () => boolean) => Promise<void>;
}

/** Issues certificates to services and client agents, within the limits of the settings. */
export class SigningHandler {
  readonly #options: SigningHandlerOptions;
  readonly #takeOne: () => boolean;
  readonly #turns = new SigningTurns();

  constructor(options: SigningHandlerOptions) {
    this.#options = options;
    const { state, clock } = options;
    this.#takeOne = createLiveBucket(() => {
      const { signingsPerSecondMax } = authoritySettings(state());
      return { perSecond: signingsPerSecondMax, burst: Math.max(1, signingsPerSecondMax) };
    }, clock);
  }

  /** Issues a certificate for the caller's own key. */
  async sign(request: SigningRequest): Promise<SignedCertificate> {
    const { state, root, place, chain } = await this.#place();
    const { signRequest } = await this.#load(() => import('./sign-request.js'));
    const certificatePem = await this.#inTurn(() => signRequest(request, place));
    return {
      certificatePem: [certificatePem, ...chain].join(''),
      rootId: root.id,
      index: tablesIndex(state, rootTable, signerTable),
      rootPems: rootPemsOf(state),
    };
  }

  /** Issues the certificate of a client agent, which needs it before it can send any other request. */
  async signClient(request: ClientSigningRequest): Promise<SignedClientCertificate> {
    const { autoEncrypt, domain } = this.#options.config;
    if (!autoEncrypt.isIssuing) {
      throw new RequestError('INVALID', 'auto_encrypt.allow_tls is not true on this server');
    }
    const { state, place, chain } = await this.#place();
    const { signClientRequest } = await this.#load(() => import('./sign-client.js'));
    const own = { ...place, domain: domain.replace(/\.$/, '') };
    const certificatePem = await this.#inTurn(() => signClientRequest(request, own));
    return {
      certificatePem: [certificatePem, ...chain].join(''),
      roots: rootsOf(state, ignoredWatches),
      index: tablesIndex(state, rootTable, signerTable),
    };
  }

  /**
   * Prepares one signing: returns the signing key, and the certificates between it and the root.
   * Creates the authority if there is none. Rejects if it is not ready, or if the limit of signings
   * per second is reached.
   */
  async #place(): Promise<{
    readonly state: State;
    readonly root: Root;
    readonly place: SigningPlace;
    readonly chain: readonly string[];
  }> {
    const { config, clock, found } = this.#options;
    refuseDisabled(config);
    if (signingOf(this.#options.state()) === undefined) {
      await found(() => signingOf(this.#options.state()) !== undefined);
    }
    const state = this.#options.state();
    const signing = signingOf(state);
    if (signing === undefined) {
      throw new RequestError('NOT_READY', 'the CA is not bootstrapped yet; try again');
    }
    if (!this.#takeOne()) {
      throw new RequestError('RATE_LIMITED', 'Rate limit reached, try again later');
    }
    const { root, signer } = signing;
    const between = signer.certificatePem === root.certificatePem ? [] : [signer.certificatePem];
    const place = {
      signer,
      trustDomain: root.trustDomain,
      datacenter: config.datacenter,
      life: signingLife(root, signer, {
        nowMs: clock.wallMs(),
        ttlMs: authoritySettings(state).leafTtlMs,
      }),
    };
    // A stored root can have more links, until the primary has shortened its chain.
    const links = root.intermediatePems.slice(0, LINK_COUNT_MAX);
    return { state, root, place, chain: [...between, ...links] };
  }

  #load<Module>(load: () => Promise<Module>): Promise<Module> {
    return this.#options.offload(() => withLibrary(load));
  }

  #inTurn(sign: () => Promise<string>): Promise<string> {
    const { signingsPerSecondMax, signingsAtOnceMax } = authoritySettings(this.#options.state());
    // If a limit per second is set, the limit on concurrent signings does not apply. Source:
    // Consul.
    return this.#turns.run(signingsPerSecondMax > 0 ? 0 : signingsAtOnceMax, () =>
      this.#options.offload(sign),
    );
  }
}

export function refuseDisabled({ connect }: Pick<AgentConfig, 'connect'>): void {
  if (connect.isEnabled) return;
  const text = 'Connect must be enabled in order to use this endpoint';
  throw new RequestError('INTERNAL', text, { reason: 'DISABLED' });
}

/**
 * The signing key and its root, which may be a former one. Undefined while this datacenter has no
 * signing certificate under any trusted root, as before the authority is created.
 */
export function signingOf(
  state: State,
): { readonly signer: SignerDefinition; readonly root: Root } | undefined {
  const signer = treeOf(state, signerTable).get('');
  const root = signer && treeOf(state, rootTable).get(rootKey(signer.rootId));
  return root && { signer, root };
}
