// Node keeps these observers for the whole process. A program's see only its own start, and end with the world.
import { createHook, type HookCallbacks } from 'node:async_hooks';
import diagnostics, { type Channel } from 'node:diagnostics_channel';
import { currentProcess, type NodeProcess } from '../node-apis/node-process.js';

type Observer = (...values: unknown[]) => void;

const TRACING_EVENTS = ['start', 'end', 'asyncStart', 'asyncEnd', 'error'];

function onlyIn(node: NodeProcess, observer: Observer): Observer {
  return (...values) => {
    if (currentProcess() === node) observer(...values);
  };
}

/** The members of `node:async_hooks` for one start. */
export function asyncHooksMembers(node: NodeProcess): object {
  return {
    createHook(callbacks: HookCallbacks) {
      const { init = () => undefined } = callbacks;
      const hook = createHook({ ...callbacks, init: onlyIn(node, init as Observer) });
      node.cleanups.add(() => hook.disable());
      return hook;
    },
  };
}

/** The members of `node:diagnostics_channel` for one start. */
export function diagnosticsMembers(node: NodeProcess): object {
  const channels = new Map<string | symbol, Channel>();
  const channel = (name: string | symbol): Channel => {
    const own = channels.get(name) ?? ownChannel(node, diagnostics.channel(name));
    channels.set(name, own);
    return own;
  };
  const tracingChannels = (name: string): object =>
    Object.fromEntries(TRACING_EVENTS.map((event) => [event, channel(`tracing:${name}:${event}`)]));
  return {
    channel,
    subscribe: (name: string, observer: Observer) => channel(name).subscribe(observer),
    unsubscribe: (name: string, observer: Observer) => channel(name).unsubscribe(observer),
    tracingChannel: (given: string) =>
      diagnostics.tracingChannel(
        typeof given === 'string' ? (tracingChannels(given) as never) : given,
      ),
  };
}

function ownChannel(node: NodeProcess, real: Channel): Channel {
  const filters = new Map<Observer, Observer>();
  const own = {
    subscribe(observer: Observer): void {
      const filter = filters.get(observer) ?? onlyIn(node, observer);
      filters.set(observer, filter);
      real.subscribe(filter);
      node.cleanups.add(() => real.unsubscribe(filter));
    },
    unsubscribe: (observer: Observer) => real.unsubscribe(filters.get(observer) ?? observer),
  };
  return new Proxy(real, {
    get: (_, key) => Reflect.get(Object.hasOwn(own, key) ? own : real, key),
  });
}
