import { setTimeout as sleep } from 'node:timers/promises';
import { range, WATCH_WAIT_MS } from '../../test/support/load/machines/model.mjs';
import { anyOf } from './random.mjs';
import * as requests from './requests.mjs';
import { Subscription } from './subscription.mjs';

const LONG_POLL = { minIndex: 1, waitMs: 30_000 };
const RETRY_MS = 500;
/** A list of no instances or keys is shorter. */
const CONTENT_BYTES_MIN = 16;

/** An answer that an agent wants to cache. */
class Answer {
  /** Whether the server tracks it, and has reported no change. */
  isCurrent = false;
  isBeingRead = false;
  /** Whether the server had no room for it at the last read. */
  isRefused = false;
  index = 0;
  onDropped = () => {};

  constructor(request, mode) {
    this.request = request;
    this.mode = mode;
  }
}

/**
 * Makes the calls of one machine's client agent, on a TLS connection of its own. Like the agent, it
 * reads a watched answer again as soon as it changes, and any other at its next use. If the server
 * does not track an answer, each use is a read, and a watch is a blocking query.
 */
export class MachineStandIn {
  #dial;
  #connection;
  #tally;
  #subscriptions = {
    stale: new Subscription({ isStale: true }),
    default: new Subscription({ isStale: false }),
  };
  #watched;
  #polled;
  /** For each name, the answers that its lookup needs. */
  #lookups;
  #isClosed = false;

  /**
   * @param machine - its `instances`, and the `upstreams` that they call.
   * @param dial - returns a new `StandIn`.
   * @param tally - has `count(kind)` and `fail(error)`.
   */
  constructor({ instances, upstreams }, dial, tally) {
    this.#dial = dial;
    this.#connection = dial();
    this.#tally = tally;
    const stale = (request) => new Answer(request, 'stale');
    this.#watched = instances.flatMap((instance, slot) => {
      const called = range(2).map((turn) => upstreams[(2 * slot + turn) % upstreams.length]);
      const health = called.map((service) => requests.watchedHealth(instance, service));
      return [...health, requests.watchedFolder(instance)].map(stale);
    });
    this.#polled = instances.map((instance) => new Answer(requests.polledKey(instance), 'default'));
    this.#lookups = upstreams.map((service) => requests.lookup(service).map(stale));
  }

  get answers() {
    return [...this.#watched, ...this.#polled, ...this.#lookups.flat()];
  }

  /** Sends a request, and counts it under `kind`. @returns nothing if the call has failed. */
  async call(kind, { endpoint, fields }, more = {}) {
    const connection = this.#connection;
    this.#tally.count(kind);
    try {
      return await connection.call(endpoint, { ...fields, ...more });
    } catch (error) {
      // A move closes the connection under the calls that wait on it.
      if (connection === this.#connection && !this.#isClosed) {
        this.#tally.fail(`${kind}: ${error}`);
        await sleep(RETRY_MS);
      }
      return undefined;
    }
  }

  /** Reads an answer unless it is current, and asks the server to track it. */
  async read(answer) {
    if (answer.isCurrent || answer.isBeingRead) return;
    const subscription = this.#subscriptions[answer.mode];
    let isDropped = false;
    const answerId = subscription.add(() => {
      isDropped = true;
      answer.isCurrent = false;
      answer.onDropped();
    });
    answer.isBeingRead = true;
    const tracking = { subscriber: subscription.name, answerId };
    const reply = await this.call('read', answer.request, tracking);
    answer.isBeingRead = false;
    if (reply !== undefined) this.#take(answer, reply);
    if (reply?.session === undefined) return subscription.drop(answerId);
    answer.isCurrent = !isDropped;
    if (subscription.hasSession) return;
    subscription.session = reply.session;
    if (answer.mode === 'stale') void this.#followChanges(subscription);
  }

  startWatches() {
    for (const answer of this.#watched) void this.#watch(answer);
  }

  /**
   * A read of a key by an application, for which the agent confirms its cached answer. A joint
   * confirmation also covers the stale answers.
   */
  poll({ isJoint }) {
    const answer = anyOf(this.#polled);
    if (!answer.isCurrent) return this.read(answer);
    if (!isJoint) return this.#confirm('confirmation', 'default');
    const stalePosition = this.#subscriptions.stale.encodePosition();
    return this.#confirm('joint confirmation', 'default', { stalePosition });
  }

  /** A DNS lookup. It causes no call if its answers are current; see `confirmStale`. */
  async lookUp() {
    for (const answer of anyOf(this.#lookups)) await this.read(answer);
  }

  /** The call by which lookups renew the lease of the stale answers. */
  confirmStale() {
    return this.#confirm('stale confirmation', 'stale');
  }

  /** Arrives like an agent from another server: with a handshake, and without tracked answers. */
  async move() {
    const left = this.#connection;
    this.#connection = this.#dial();
    this.#restart('stale');
    this.#restart('default');
    await left.close();
  }

  close() {
    this.#isClosed = true;
    return this.#connection.close();
  }

  #take(answer, { index, body = [], session }) {
    const { endpoint } = answer.request;
    answer.index = index;
    answer.isRefused = session === undefined;
    // No service has a resolver.
    if (body.length < CONTENT_BYTES_MIN && endpoint !== 'ConfigEntry.Get') {
      this.#tally.fail(`an answer of ${endpoint} is empty`);
    }
  }

  async #watch(answer) {
    while (!this.#isClosed) {
      if (answer.isCurrent) {
        await new Promise((resolve) => {
          answer.onDropped = resolve;
        });
      } else if (answer.isRefused) {
        const wait = { minIndex: answer.index, waitMs: WATCH_WAIT_MS };
        await this.call('blocking query', answer.request, wait);
      }
      await this.read(answer);
    }
  }

  async #followChanges(subscription) {
    while (!subscription.isEnded && !this.#isClosed) {
      await this.#askForChanges('long poll', 'stale', { wait: LONG_POLL });
    }
  }

  async #confirm(kind, mode, fields) {
    if (this.#subscriptions[mode].hasSession) await this.#askForChanges(kind, mode, { fields });
  }

  async #askForChanges(kind, mode, { fields = {}, wait = {} }) {
    const subscription = this.#subscriptions[mode];
    const request = requests.answerChanges(subscription.encodeRequest(fields));
    const reply = await this.call(kind, request, wait);
    if (reply === undefined || subscription.isEnded || subscription.applyReply(reply.body)) return;
    this.#tally.count('lost subscription');
    this.#restart(mode);
  }

  #restart(mode) {
    const ended = this.#subscriptions[mode];
    this.#subscriptions[mode] = new Subscription({ isStale: mode === 'stale' });
    ended.end();
  }
}
