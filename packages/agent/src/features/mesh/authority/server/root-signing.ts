import { timeoutSignal } from '@konsul/runtime/internal';
import { withLibrary } from '../../../../certificates/load-library.js';
import { RequestError } from '../../../../request/request-error.js';
import { isByMember, proveMember } from '../../../global/federation/server/member-proof.js';
import { otherPrimary, roleOf } from '../../../global/federation/table.js';
import { caSignForMember, caSignWithRoot } from '../endpoints.js';
import type { RootSigningCall, RootSigningRequest, SigningRequest } from '../messages.js';
import { authoritySettings } from '../settings.js';
import type { Root } from '../table.js';
import { activeRoot, signerOf } from '../trusted-roots.js';
import type { AuthorityOptions } from './authority-options.js';
import type { KeySearch } from './key-search.js';
import { absenceText } from './missing-key.js';
import { isKeyOf } from './root-certificates.js';

const ANSWER_MS_MAX = 10_000;
/** A datacenter that needs an intermediate asks at least once a minute. */
const WAITING_MS = 180_000;

/**
 * Signs with the key of the active root. The key stays in the datacenter that made the root, so a
 * primary that lacks it forwards the requests there.
 */
export class RootSigning {
  readonly #options: AuthorityOptions;
  readonly #search: KeySearch;
  /** When a member has last asked for an intermediate in vain. */
  readonly #refusedAtMs = new Map<string, number>();

  constructor(options: AuthorityOptions, search: KeySearch) {
    this.#options = options;
    this.#search = search;
  }

  /** The members that keep asking for an intermediate, and get none. */
  get waiting(): readonly string[] {
    const sinceMs = this.#options.clock.nowMs() - WAITING_MS;
    const members = this.#members();
    for (const [name, atMs] of this.#refusedAtMs) {
      if (atMs < sinceMs || !members.includes(name)) this.#refusedAtMs.delete(name);
    }
    return [...this.#refusedAtMs.keys()];
  }

  /** Issues the signing certificate of a datacenter. */
  async signIntermediate(request: SigningRequest): Promise<string> {
    const { state, config, clock } = this.#options;
    const root = activeRoot(state());
    if (root === undefined) throw lacksKey();
    const wanted = { ...request, rootId: root.id, successorPem: '' };
    if (isKeyOf(root, signerOf(state()))) return await this.#signHere(wanted);
    if (otherPrimary(state(), config.datacenter) !== undefined) throw lacksKey();
    const place = await this.#search.find(root);
    const { holder } = place;
    if (holder === undefined) {
      if (this.#members().includes(request.name))
        this.#refusedAtMs.set(request.name, clock.nowMs());
      throw new RequestError('NOT_READY', absenceText(place));
    }
    this.#refusedAtMs.delete(request.name);
    return await this.#forward(holder, wanted).catch((cause: unknown) => {
      // The code of a failed route would make the caller blame its own route to the primary.
      const detail = cause instanceof RequestError ? cause.detail : String(cause);
      const text = `"${holder}" has the key of the root, and does not sign: ${detail}`;
      throw new RequestError('INTERNAL', text, { cause });
    });
  }

  /**
   * Has another datacenter cross-sign the successor of a root.
   *
   * @returns undefined if the key's holder is away or cannot sign.
   */
  async crossSignElsewhere(root: Root, successorPem: string): Promise<string | undefined> {
    const { holder } = await this.#search.findAnew(root);
    if (holder === undefined) return undefined;
    const wanted = { rootId: root.id, name: '', requestPem: '', successorPem };
    return await this.#forward(holder, wanted).catch(() => undefined);
  }

  /** Asks the primary for the signing certificate of this datacenter. */
  async askPrimary(to: string, request: SigningRequest): Promise<string> {
    const { requester } = this.#options;
    const call = this.#sealed(to, { ...request, rootId: '', successorPem: '' });
    return await requester().serve(caSignForMember, call, { datacenter: to, token: '' });
  }

  /** @throws RequestError unless a member of the federation asks for its own signing certificate. */
  requestOfMember(call: RootSigningCall): SigningRequest {
    const { from, name, requestPem } = call;
    this.#requireSeals(call);
    if (!this.#members().includes(from)) throw notByMember();
    if (name === from) return { name, requestPem };
    const text = 'Permission denied: a member gets only its own signing certificate';
    throw new RequestError('DENIED', text, { reason: 'BLOCKED' });
  }

  /** Answers a request that the primary has forwarded. */
  async take(call: RootSigningCall): Promise<string> {
    const { state, config } = this.#options;
    const { from } = call;
    this.#requireSeals(call);
    if (otherPrimary(state(), config.datacenter) !== from) {
      throw new RequestError('NOT_READY', `"${from}" is not known here as the primary datacenter`);
    }
    return await this.#signHere(call);
  }

  #members(): readonly string[] {
    return roleOf(this.#options.state()).record?.members ?? [];
  }

  #sealed(to: string, wanted: RootSigningRequest): RootSigningCall {
    const { state, config } = this.#options;
    const from = config.datacenter;
    const seals = proveMember(state(), { from, to, subject: subjectOf(wanted) });
    return { from, seals, ...wanted };
  }

  #requireSeals(call: RootSigningCall): void {
    const { state, config } = this.#options;
    const request = { from: call.from, to: config.datacenter, subject: subjectOf(call) };
    if (!isByMember(state(), request, call.seals)) throw notByMember();
  }

  async #forward(to: string, wanted: RootSigningRequest): Promise<string> {
    const { clock, requester } = this.#options;
    const options = { datacenter: to, token: '', signal: timeoutSignal(clock, ANSWER_MS_MAX) };
    return await requester().serve(caSignWithRoot, this.#sealed(to, wanted), options);
  }

  async #signHere(wanted: RootSigningRequest): Promise<string> {
    const { clock, offload } = this.#options;
    const state = this.#options.state();
    const [root, signer] = [activeRoot(state), signerOf(state)];
    if (root?.id !== wanted.rootId || !isKeyOf(root, signer)) throw lacksKey();
    const by = { root, signer, settings: authoritySettings(state), nowMs: clock.wallMs() };
    return await offload(async () => {
      const { signIntermediate, signSuccessor } = await withLibrary(
        () => import('./intermediate.js'),
      );
      const { successorPem } = wanted;
      return successorPem === '' ? signIntermediate(wanted, by) : signSuccessor(successorPem, by);
    });
  }
}

function notByMember(): RequestError {
  const text = 'Permission denied: the request comes from no member of the federation';
  return new RequestError('DENIED', text, { reason: 'BLOCKED' });
}

function lacksKey(): RequestError {
  return new RequestError(
    'NOT_READY',
    'this datacenter does not have the key of the root; "konsul explain" says whether the datacenter that has it can be reached',
  );
}

function subjectOf({ rootId, name, requestPem, successorPem }: RootSigningRequest): string {
  return `root signing ${JSON.stringify([rootId, name, requestPem, successorPem])}`;
}
