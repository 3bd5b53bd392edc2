import { X509Certificate } from 'node:crypto';
import { type Cancel, createOccasionalLog } from '@konsul/runtime/internal';
import type { IncomingQuery } from '@konsul/serf';
import { createKey } from '../certificates/keys.js';
import { LAN_AREA_ID } from '../cluster/gossip/pools.js';
import { createRepeater, type Repeater } from '../cluster/repeater.js';
import type { AgentConfig } from '../config/agent-config.js';
import { type GivenTokens, isEnrolling } from '../config/own-tokens.js';
import type { EnrolmentAnswer } from '../features/operations/machines/messages.js';
import { markOf } from '../features/operations/machines/server/certificate-mark.js';
import { ROOT_QUERY } from '../features/operations/machines/server/root-query.js';
import { Admission } from '../request/admission.js';
import type { Requester } from '../request/requester.js';
import { askToEnrol } from './ask-to-enrol.js';
import { CertificateStore } from './certificate-store.js';
import {
  type ClientCertificateWorld,
  type ClientIdentity,
  type KnownCluster,
  ownCertificate,
} from './client-certificate.js';
import { type CertifiedAgent, isDue, isNamed, isValid } from './closed-cluster-certificate.js';
import { type MachineFile, newSeed, readMachineFile, writeMachineFile } from './machine-file.js';
import { isBelowFormerRoot, rootAnswer } from './root-answer.js';
import { watchStatus } from './status-watch.js';

const LOOK_INTERVAL_MS = 10_000;
/** The least time between two requests. */
const PAUSE_MS = 1000;
/** The same if the servers refuse a certificate. They would refuse one that they have just issued again. */
const REFUSAL_PAUSE_MS = 5000;
const WAITING = 'this agent has not enrolled';

/**
 * Gets and renews the token and the certificate of a client whose security file has format 2. With
 * a file of format 1 it does nothing, until a reload brings the other.
 */
export class Enrolment implements ClientIdentity {
  readonly admission: Admission = new Admission();
  isNameRefused = false;
  readonly #world: ClientCertificateWorld;
  readonly #store: CertificateStore;
  readonly #ending = new AbortController();
  #file: MachineFile | undefined;
  #isEnrolling = false;
  /** The token of the former security file, which serves until the machine has its own. */
  #joinToken = '';
  #roots: readonly string[] = [];
  /** Whether the agent must ask the servers, even if its certificate is good. */
  #isAskDue = true;
  #isCertificateStale = false;
  /** Whether the servers have refused the last request. */
  #isRefused = false;
  /** Whether calls may use a certificate from before the move, if the enrolment fails. */
  #hasFormerCertificate = false;
  #askedAtMs = Number.NEGATIVE_INFINITY;
  #cluster: (KnownCluster & { readonly requester: Requester }) | undefined;
  #repeater: Repeater | undefined;
  #watch: Repeater | undefined;
  #onRightsChanged: () => void = () => undefined;

  constructor(dataDirectory: string, world: ClientCertificateWorld) {
    this.#world = world;
    this.#store = new CertificateStore(dataDirectory, world.disk);
  }

  get tokens(): GivenTokens | undefined {
    if (!this.#isEnrolling) return undefined;
    const { token = '', dnsToken = '' } = this.#file ?? {};
    return { agent: token || this.#joinToken, machine: token, dns: dnsToken };
  }

  get refusal(): string | undefined {
    return this.#isRefused ? this.admission.refusal : undefined;
  }

  get isCopy(): boolean {
    return this.isNameRefused && this.admission.refusal === undefined;
  }

  /** Reads the stored token before the agent starts. Without one, calls wait for the enrolment. */
  async begin(config: AgentConfig): Promise<void> {
    await this.prepare(config);
    this.admission.isManaged = this.#isEnrolling;
    if (!this.#isEnrolling) return;
    const current = await this.#store.read();
    const isGood = isValid(current, this.#world.clock.wallMs()) && !isSelfSigned(current);
    this.#hasFormerCertificate = isGood && !isMarked(current, config);
    this.#isCertificateStale ||= !isNamed(current, config);
    if (!isGood || !this.#file?.token) this.admission.deny(WAITING);
  }

  /** Takes a configuration before the agent uses it. */
  async prepare(config: AgentConfig): Promise<void> {
    const isNew = isEnrolling(config) && !this.#isEnrolling;
    const roots = config.security?.roots ?? [];
    const areRootsOther = this.#roots.length > 0 && roots.join() !== this.#roots.join();
    const isBehind = isBelowFormerRoot({ roots, current: await this.#store.read() });
    this.#isCertificateStale ||= areRootsOther || isBehind;
    this.#roots = roots;
    this.#joinToken = config.security?.join_token || this.#joinToken;
    if (isNew) {
      this.#file = (await readMachineFile(this.#store)) ?? { token: '', dnsToken: '', seed: '' };
      const nowMs = this.#world.clock.wallMs();
      // TLS needs some certificate, and an expired one would fail the start.
      if (!isValid(await this.#store.read(), nowMs))
        await this.#store.write(await ownCertificate(config.nodeName, nowMs));
      this.#isAskDue = true;
    }
    this.#isEnrolling = isEnrolling(config);
  }

  /** Asks at once if that is due, since the new file may have the right secret. */
  reloaded(): void {
    this.admission.isManaged = this.#isEnrolling;
    this.#repeater?.trigger();
  }

  connect(cluster: KnownCluster, requester: Requester): Requester {
    this.#cluster = { ...cluster, requester };
    // Wait for one turn of the event loop, so that the router knows the member.
    cluster.lan.on('member-join', (members) => {
      if (this.#isAskDue && members.some(({ tags }) => tags['role'] === 'consul'))
        this.#world.clock.defer(() => this.#repeater?.trigger());
    });
    cluster.lan.on('query', (query) => {
      if (query.name !== ROOT_QUERY) return;
      this.#answerRoots(query).catch((error: unknown) =>
        this.#world.logger.debug('a request for the root certificates got no answer', { error }),
      );
    });
    return requester;
  }

  async #answerRoots(query: IncomingQuery): Promise<void> {
    const own = { roots: this.#roots, current: await this.#store.read() };
    const fingerprints = Buffer.from(query.payload).toString().split(' ');
    await query.respond(Buffer.from(rootAnswer(fingerprints, own)));
  }

  onRightsChanged(listener: () => void): void {
    this.#onRightsChanged = listener;
  }

  renew(agent: CertifiedAgent): () => void {
    const { clock, rng, conditions } = this.#world;
    const log = createOccasionalLog(this.#world);
    const repeater = createRepeater({
      clock,
      rng,
      intervalMs: LOOK_INTERVAL_MS,
      task: () => this.#askIfDue(agent),
      onError: (error) => {
        const cause = error instanceof Error ? error.message : String(error);
        const isOut = this.#isRefused || !this.#file?.token;
        if (this.#hasFormerCertificate) this.admission.grant();
        else if (this.admission.refusal !== undefined) this.admission.deny(`${WAITING}: ${cause}`);
        this.#hasFormerCertificate = false;
        if (isOut) {
          conditions.raise('not-enrolled', { evidence: cause });
          log.warn(cause, 'this agent cannot enrol, and keeps trying', { cause });
        } else if (this.#isCertificateStale)
          conditions.raise('certificate-renewal-failing', { evidence: cause });
      },
    });
    this.#repeater = repeater;
    let cancelAsk: Cancel | undefined;
    const askSoon = (pauseMs: number): void => {
      if (this.#isAskDue) return;
      this.#isAskDue = true;
      cancelAsk?.();
      cancelAsk = clock.schedule(
        Math.max(clock.nowMs(), this.#askedAtMs + pauseMs),
        repeater.trigger,
      );
    };
    const stopListening = this.admission.onChanged(() => {
      if (this.admission.refusal === undefined) return;
      this.#isCertificateStale = true;
      askSoon(REFUSAL_PAUSE_MS);
    });
    const requester = this.#cluster?.requester;
    this.#watch =
      requester &&
      watchStatus({
        clock,
        rng,
        requester,
        token: () => (this.#isRefused ? '' : (this.tokens?.machine ?? '')),
        signal: this.#ending.signal,
        onRenewalDue: () => askSoon(PAUSE_MS),
        onListingChanged: () => this.#onRightsChanged(),
      });
    repeater.trigger();
    return () => {
      this.#ending.abort();
      stopListening();
      cancelAsk?.();
      repeater.stop();
      this.#watch?.stop();
    };
  }

  async #askIfDue(agent: CertifiedAgent): Promise<void> {
    const { clock, conditions } = this.#world;
    const { config } = agent;
    const file = this.#file;
    const cluster = this.#cluster;
    if (!isEnrolling(config) || config.security === undefined || !file || !cluster) return;
    const current = await this.#store.read();
    this.#isCertificateStale ||=
      !isMarked(current, config) || isDue(current, config.security, clock.wallMs());
    if (!this.#isAskDue && !this.#isCertificateStale) return;
    const servers = cluster.router.servers(LAN_AREA_ID, config.datacenter);
    if (servers.length === 0) return this.#lackServers();
    const privateKeyPem = await createKey();
    const credentials = {
      file,
      current,
      privateKeyPem,
      isCertificateDue: this.#isCertificateStale,
      formerToken: config.acl.tokens.agent ?? '',
      storedSeed: () => this.#storedSeed(file),
    };
    // A question that arrives during the request may be newer than the servers' answer to it.
    this.#isAskDue = false;
    this.#askedAtMs = clock.nowMs();
    try {
      const via = { servers, signal: this.#ending.signal };
      const answer = await askToEnrol(cluster.context, credentials, via);
      this.#isRefused = answer.refusal !== '';
      this.isNameRefused = answer.refusal === 'name';
      if (this.#isRefused) throw new Error(answer.reason);
      await this.#take(answer, { file, privateKeyPem }, agent);
    } catch (error) {
      this.#isAskDue = true;
      throw error;
    }
    conditions.clear('not-enrolled');
    conditions.clear('certificate-renewal-failing');
  }

  async #storedSeed(file: MachineFile): Promise<string> {
    const seed = file.seed || newSeed();
    if (seed !== file.seed) await this.#keep({ ...file, seed });
    return seed;
  }

  async #keep(file: MachineFile): Promise<void> {
    await writeMachineFile(this.#store, file);
    this.#file = file;
  }

  /** An agent knows no server at its start, so this is no reason for a warning yet. */
  #lackServers(): void {
    const evidence = 'no server is known to ask';
    if (this.admission.refusal !== undefined) this.admission.deny(`${WAITING}: ${evidence}`);
    if (!this.#file?.token) this.#world.conditions.raise('not-enrolled', { evidence });
    else if (this.#isCertificateStale)
      this.#world.conditions.raise('certificate-renewal-failing', { evidence });
  }

  /** Stores the token last: after a crash before that, the old seed gets the same answer again. */
  async #take(
    { token, dnsToken, certificatePem }: EnrolmentAnswer,
    { file, privateKeyPem }: { readonly file: MachineFile; readonly privateKeyPem: string },
    agent: CertifiedAgent,
  ): Promise<void> {
    const isNew = token !== file.token;
    const areTokensOther = isNew || dnsToken !== file.dnsToken;
    if (certificatePem !== '') await this.#store.write(`${certificatePem}${privateKeyPem}`);
    if (areTokensOther || this.#file?.seed) await this.#keep({ token, dnsToken, seed: '' });
    if (certificatePem !== '' || areTokensOther) await agent.reload(agent.config);
    if (certificatePem !== '') this.#isCertificateStale = false;
    this.#hasFormerCertificate = false;
    this.admission.grant();
    this.#watch?.trigger();
    if (isNew) this.#onRightsChanged();
    if (isNew) this.#world.logger.info('this agent has enrolled');
    else if (certificatePem !== '') this.#world.logger.info('this agent has a new certificate');
  }
}

function isMarked(current: string | undefined, config: AgentConfig): boolean {
  return isValid(current, 0) && markOf(new X509Certificate(current ?? ''), config) !== undefined;
}

function isSelfSigned(current: string | undefined): boolean {
  const certificate = new X509Certificate(current ?? '');
  return certificate.verify(certificate.publicKey);
}
