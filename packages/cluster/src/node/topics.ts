import {
  createOccasionalLog,
  Driver,
  type OccasionalLog,
  option,
  pick,
} from '@konsul/runtime/internal';
import type { MessageSource, SubscribeOptions, Topic } from '../cluster.js';
import type { Member } from '../core/member.js';
import type { TopicBatch } from '../core/topic-batch.js';
import {
  type Publisher,
  type ReceiverEffect,
  type ReceiverInput,
  TopicReceiver,
} from '../core/topic-receiver.js';
import { type SenderEffect, type SenderInput, TopicSender } from '../core/topic-sender.js';
import { closedError, reasonOf } from '../errors.js';
import { checkArgument, checked, OWN_PREFIX, schemaRule, shortText } from '../options.js';
import { type Schema, validated } from '../schema.js';
import { checkedSize, decodeValue } from '../wire/json.js';
import {
  decodeBatch,
  decodeStreamBatch,
  encodeBatch,
  encodeMessage,
  type TopicMessage,
  valueOfMessage,
} from '../wire/topic-codec.js';
import type { Codec } from './codec.js';
import type { Host } from './host.js';
import { type Links, notHere, passOn } from './links.js';
import type { MemberChange, Membership } from './membership.js';
import type { Port } from './port.js';
import { TopicStreams } from './topic-streams.js';
import { Changes } from './waiting.js';

const METHOD = `${OWN_PREFIX}topic`;
const SEND_TIMEOUT_MS = 5_000;
const FLUSH_MS = 3_000;
const NAME_RULE = shortText(256);
const SUBSCRIBE_RULES = { required: {}, optional: { onGap: option.callback } };

export interface TopicsParts {
  readonly port: Port;
  readonly links: Links;
  readonly membership: Membership;
  readonly codec: Codec;
  readonly host: Host;
  readonly onFault: (error: unknown) => void;
}

interface Subscription extends SubscribeOptions {
  readonly topic: string;
  readonly schema: Schema;
  readonly listener: (value: unknown, source: MessageSource) => unknown;
  readonly sinceMs: number;
}

/** Drives the two cores of topics, and calls the subscribers. */
export class Topics {
  readonly #parts: TopicsParts;
  readonly #sender: Driver<SenderInput, SenderEffect>;
  readonly #receiver: Driver<ReceiverInput<TopicMessage>, ReceiverEffect<TopicMessage>>;
  /** By run. A member that returns gets a new entry, so that the end of an older send is ignored. */
  readonly #receivers = new Map<string, Member>();
  readonly #subscriptions = new Map<string, Set<Subscription>>();
  readonly #occasionalLog: OccasionalLog;
  readonly #changes: Changes;
  readonly #streams: TopicStreams;
  #state: 'running' | 'closing' | 'closed' = 'running';

  constructor(parts: TopicsParts) {
    const { clock } = parts.host;
    const common = { clock, tick: { type: 'tick' }, onFault: parts.onFault } as const;
    this.#parts = parts;
    this.#occasionalLog = createOccasionalLog(parts.host);
    this.#changes = new Changes(clock, FLUSH_MS / 10);
    this.#sender = new Driver<SenderInput, SenderEffect>({
      ...common,
      core: new TopicSender(),
      execute: (effect) => this.#executeSending(effect),
    });
    this.#receiver = new Driver<ReceiverInput<TopicMessage>, ReceiverEffect<TopicMessage>>({
      ...common,
      core: new TopicReceiver<TopicMessage>(),
      execute: (effect) => this.#executeReceiving(effect),
    });
    this.#streams = new TopicStreams({
      port: parts.port,
      clock,
      own: { name: parts.membership.name, run: parts.membership.run },
      toSender: (input) => this.#sender.input(input),
      onBatch: (from, batch) => this.#take(from, batch),
    });
    parts.links.handle(METHOD, (_, body) => this.#onBatch(body));
    parts.membership.onChange((changes) => {
      for (const change of changes) this.#follow(change);
    });
  }

  topic(name: string, schema: Schema): Topic<unknown> {
    checkArgument('the name of a topic', name, NAME_RULE);
    if (schema !== undefined) checkArgument('schema', schema, schemaRule);
    const subject = `a message of topic "${name}"`;
    const quoted = JSON.stringify(name);
    return {
      publish: (value) => {
        if (this.#state !== 'running') throw closedError();
        const json = this.#parts.codec.encode(value, subject);
        const bytes = checkedSize(json, subject) + quoted.length;
        if (schema !== undefined)
          validated(schema, decodeValue(json), subject, this.#parts.codec.isTyped);
        this.#sender.input({ type: 'publish', text: encodeMessage(quoted, json), bytes });
      },
      subscribe: (listener, options) => {
        checkArgument('listener', listener, option.callback);
        const { onGap } = checked<SubscribeOptions>(options, SUBSCRIBE_RULES);
        const sinceMs = this.#parts.host.clock.nowMs();
        return this.#subscribe({ topic: name, schema, listener, onGap, sinceMs });
      },
    };
  }

  /** A member that nobody can dial gets no messages, but its own probes still find the senders alive. */
  reportUnreached(): void {
    const { membership, host } = this.#parts;
    for (const { name } of this.#receivers.values())
      if (name !== membership.name)
        this.#executeReceiving({ type: 'gap', sender: name, untilMs: host.clock.nowMs() });
  }

  /** Sends the waiting messages and a last batch, by which the others know that nothing is lost. */
  async close(): Promise<void> {
    this.#state = 'closing';
    this.#sender.input({ type: 'close' });
    await this.#changes.until(() => this.#state === 'closed', FLUSH_MS);
    this.stop();
  }

  stop(): void {
    this.#state = 'closed';
    this.#sender.stop();
    this.#receiver.stop();
    void this.#streams.close();
  }

  #subscribe(subscription: Subscription): () => void {
    const all = this.#subscriptions.get(subscription.topic) ?? new Set();
    this.#subscriptions.set(subscription.topic, all.add(subscription));
    return () => {
      if (all.delete(subscription) && all.size === 0)
        this.#subscriptions.delete(subscription.topic);
    };
  }

  #follow({ type, member }: MemberChange): void {
    const { run, name } = member;
    // This member takes its own messages until it has closed.
    if (name === this.#parts.membership.name && type !== 'joined') return;
    if (type === 'joined') this.#receivers.set(run, member);
    else this.#receivers.delete(run);
    this.#sender.input({ type: type === 'joined' ? 'receiver-up' : 'receiver-down', run });
    // This member takes its own messages directly, as over a stream that never breaks.
    if (name === this.#parts.membership.name) this.#sender.input({ type: 'stream-up', run });
    else this.#streams.drop(run);
    this.#receiver.input({
      type: type === 'joined' ? 'sender-up' : `sender-${type}`,
      from: { name, run },
    });
  }

  #executeSending(effect: SenderEffect): void {
    if (effect.type === 'closed') {
      this.#state = 'closed';
      this.#changes.notify();
      return;
    }
    const to = this.#receivers.get(effect.run);
    if (to === undefined) return;
    if (effect.type === 'send') void this.#send(to, effect);
    else if (effect.type === 'write') this.#write(to, effect);
    else {
      const message =
        'a member takes messages too slowly, and loses some; its subscribers get onGap';
      this.#occasionalLog.warn(to.name, message, { member: to.name });
    }
  }

  #write(to: Member, { run, first, messages }: Extract<SenderEffect, { type: 'write' }>): void {
    if (run !== this.#parts.membership.run) {
      this.#streams.write(run, first, messages);
      return;
    }
    const batch = decodeStreamBatch([first, JSON.parse(`[${messages.join(',')}]`)]);
    // It delivers in a later turn, so the other members' bytes leave before the own subscribers run.
    this.#receiver.input({ type: 'batch', from: to, batch });
    this.#sender.input({ type: 'receipt', run, end: first + messages.length });
  }

  async #send(to: Member, effect: Extract<SenderEffect, { type: 'send' }>): Promise<void> {
    const { links, membership, host } = this.#parts;
    const from = { name: membership.name, run: membership.run };
    const body = encodeBatch({ ...effect.batch, from, to: to.name });
    const isThird = ({ name }: Member): boolean => name !== to.name && name !== from.name;
    const relay = effect.isRelayed
      ? pick(host.rng, membership.living().filter(isThird))
      : undefined;
    const answer = await links
      .call(relay ?? to, METHOD, body, { timeoutMs: SEND_TIMEOUT_MS })
      .catch(() => undefined);
    if (this.#receivers.get(to.run) !== to) return;
    this.#sender.input({ type: answer === undefined ? 'not-sent' : 'sent', run: to.run });
    const isDirect = relay === undefined && to.name !== from.name;
    if (isDirect && this.#state === 'running' && answer !== undefined) this.#streams.noteCall(to);
  }

  async #onBatch(body: Uint8Array): Promise<Uint8Array> {
    const { links, membership } = this.#parts;
    const { from, to, ...batch } = decodeBatch(body);
    if (to !== membership.name) {
      const receiver = membership.member(to);
      if (receiver === undefined) throw notHere(`${to} is not a member`);
      return links.call(receiver, METHOD, body, { timeoutMs: SEND_TIMEOUT_MS }).catch(passOn);
    }
    this.#take(from, batch);
    return new Uint8Array();
  }

  /** Delivers before the answer or the receipt, so that a slow subscriber makes its senders wait. */
  #take(from: Publisher, batch: TopicBatch<TopicMessage>): void {
    this.#receiver.input({ type: 'batch', from, batch });
    this.#receiver.settle();
  }

  #executeReceiving(effect: ReceiverEffect<TopicMessage>): void {
    const source = { sender: effect.sender };
    if (effect.type === 'deliver') {
      for (const message of effect.messages) this.#deliverToAll(message, source);
      return;
    }
    const all = [...this.#subscriptions.values()].flatMap((ofTopic) => [...ofTopic]);
    for (const one of all) if (one.sinceMs <= effect.untilMs) this.#reportGap(one, source);
  }

  #deliverToAll(message: TopicMessage, source: MessageSource): void {
    const all = this.#subscriptions.get(message[0]);
    if (all === undefined) return;
    let value: unknown;
    try {
      value = valueOfMessage(message);
    } catch (error) {
      for (const one of [...all]) this.#drop(one, source, error);
      return;
    }
    // A subscription that a listener makes begins with the next message.
    for (const one of [...all]) if (all.has(one)) this.#deliver(one, value, source);
  }

  #deliver(subscription: Subscription, given: unknown, source: MessageSource): void {
    const { topic, schema, listener } = subscription;
    let value: unknown;
    try {
      value = validated(schema, given, 'the message');
    } catch (error) {
      this.#drop(subscription, source, error);
      return;
    }
    this.#guarded(topic, () => listener(value, source));
  }

  #drop(subscription: Subscription, source: MessageSource, error: unknown): void {
    const { topic } = subscription;
    const fields = { topic, ...source, reason: reasonOf(error) };
    this.#occasionalLog.warn(
      `schema ${topic}`,
      'a message was dropped; it counts as a gap',
      fields,
    );
    this.#reportGap(subscription, source);
  }

  #reportGap({ topic, onGap }: Subscription, source: MessageSource): void {
    this.#parts.host.metrics.increment('cluster.topic.gaps');
    this.#guarded(topic, () => onGap?.(source));
  }

  #guarded(topic: string, callback: () => unknown): void {
    try {
      const outcome = callback();
      if (outcome instanceof Promise) outcome.catch((error) => this.#logThrown(topic, error));
    } catch (error) {
      this.#logThrown(topic, error);
    }
  }

  #logThrown(topic: string, error: unknown): void {
    this.#occasionalLog.warn(`listener ${topic}`, 'a subscriber threw', { topic, error });
  }
}
