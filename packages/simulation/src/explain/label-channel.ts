// Receives the labels that protocols publish, from every copy of `@konsul/runtime`.
import { type Channel, channel } from 'node:diagnostics_channel';
import { LABEL_CHANNEL, type Label, type LabelEvent } from '@konsul/runtime/internal';
import { currentProcess } from '../node-apis/node-process.js';
import { addBody, addLabel, addPoll, forgetBodies, passLabels, takeLabels } from './label-store.js';

/** The fields by which Node's TLS sockets refer to the connections below them. */
interface LayeredSocket {
  readonly _handle?: {
    readonly _parent?: object;
    readonly _parentWrap?: { readonly stream?: object } | null;
  } | null;
}

const published: Channel = channel(LABEL_CHANNEL);
const eventListeners = new WeakMap<object, (label: Label) => void>();
let worldCount = 0;

/** Makes protocols publish their labels, until the result is called. Call it once. */
export function collectLabels(): () => void {
  if (worldCount === 0) published.subscribe(onEvent);
  worldCount += 1;
  return () => {
    worldCount -= 1;
    if (worldCount > 0) return;
    published.unsubscribe(onEvent);
    forgetBodies();
  };
}

/** Passes on the events of the node that has this clock. */
export function onLabelledEvent(clock: object, listener: (label: Label) => void): void {
  eventListeners.set(clock, listener);
}

/** Gives the events of a clock that wraps a node's own to the same listener. */
export function shareLabelledEvents(clock: object, wrapper: object): void {
  const listener = eventListeners.get(clock);
  if (listener !== undefined) eventListeners.set(wrapper, listener);
}

function onEvent(message: unknown): void {
  const event = message as LabelEvent;
  switch (event.type) {
    case 'message':
      addLabel(lowestLayerOf(event.carrier), event.label);
      return;
    case 'move':
      if (event.to === undefined) takeLabels(event.from);
      else passLabels(event.from, lowestLayerOf(event.to));
      return;
    case 'body':
      addBody(event.body, event.label);
      return;
    case 'poll':
      addPoll(event.body);
      return;
    case 'event': {
      // Ordinary Node code has the system's clock.
      const clock = eventListeners.has(event.clock) ? event.clock : currentProcess()?.host.clock;
      if (clock !== undefined) eventListeners.get(clock)?.(event.label);
    }
  }
}

/** Encryption makes new bytes, so labels wait below TLS for the next write there. */
function lowestLayerOf(carrier: object): object {
  const handle = (carrier as LayeredSocket)._handle;
  if (!handle) return carrier;
  const below = handle._parentWrap;
  return below ? lowestLayerOf(below.stream ?? below) : (handle._parent ?? handle);
}
