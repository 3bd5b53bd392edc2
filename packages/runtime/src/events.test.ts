import { type EventEmitter, once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { createEventHub } from './events.js';
import { type LogFields, silentLogger } from './logger.js';

interface Events extends Record<string, readonly unknown[]> {
  joined: readonly [name: string, count: number];
  left: readonly [];
}

function createHub() {
  const errors: LogFields[] = [];
  const logger = {
    ...silentLogger,
    error: (_message: string, fields: LogFields = {}) => void errors.push(fields),
  };
  return { hub: createEventHub<Events>(logger), errors };
}

describe('an event hub', () => {
  it('calls listeners in order with the values', () => {
    const { hub } = createHub();
    const seen: string[] = [];
    hub.on('joined', (name, count) => seen.push(`first ${name} ${count}`));
    hub.on('joined', (name) => seen.push(`second ${name}`));
    hub.emit('joined', 'a', 3);
    hub.emit('left');
    expect(seen).toEqual(['first a 3', 'second a']);
  });

  it('continues when a listener throws, and logs the error', () => {
    const { hub, errors } = createHub();
    const failure = new Error('broken listener');
    let calls = 0;
    hub.on('left', () => {
      throw failure;
    });
    hub.on('left', () => {
      calls += 1;
    });
    hub.emit('left');
    expect(calls).toBe(1);
    expect(errors).toEqual([{ event: 'left', error: failure }]);
  });

  it('logs the rejection of an asynchronous listener', async () => {
    const { hub, errors } = createHub();
    const failure = new Error('broken promise');
    // TypeScript accepts a function with a result where none is expected, so this listener can
    // return a promise.
    const rejects = (): unknown => Promise.reject(failure);
    hub.on('left', rejects);
    hub.emit('left');
    await undefined;
    expect(errors).toEqual([{ event: 'left', error: failure }]);
  });

  it.each([undefined, {}])('refuses %j as a listener', (listener) => {
    const { hub } = createHub();
    expect(() => hub.on('left', listener as never)).toThrow(
      'the listener of left must be a function; it is',
    );
  });

  it('calls a listener of `once` a single time, even if it emits the event again', () => {
    const { hub } = createHub();
    let calls = 0;
    hub.once('left', () => {
      calls += 1;
      hub.emit('left');
    });
    hub.emit('left');
    hub.emit('left');
    expect(calls).toBe(1);
  });

  it('forgets a removed listener, however it was added', () => {
    const { hub } = createHub();
    let calls = 0;
    const listener = (): void => {
      calls += 1;
    };
    hub.on('left', listener);
    hub.once('left', listener);
    hub.emit('left');
    expect(calls).toBe(2);
    hub.emit('left');
    expect(calls).toBe(3);
    hub.off('left', listener);
    hub.off('left', listener);
    hub.emit('left');
    expect(calls).toBe(3);
    hub.on('left', listener);
    hub.emit('left');
    expect(calls).toBe(4);
  });

  it('refuses a listener for an unknown event if it knows the events', () => {
    const hub = createEventHub<{ joined: []; left: [] }>(silentLogger, {
      joined: true,
      left: true,
    });
    const listen = (name: string) => () => hub.on(name as 'joined', () => undefined);
    expect(listen('joined')).not.toThrow();
    expect(listen('joind')).toThrow('there is no event joind; did you mean joined?');
    expect(listen('toString')).toThrow('there is no event toString');
    expect(() => hub.on(undefined as never, () => undefined)).toThrow(
      'there is no event undefined',
    );
  });

  it('rejects `once` of node:events with a fault', async () => {
    const hub = createEventHub<{ left: []; fault: [unknown] }>(silentLogger, {
      left: true,
      fault: true,
    });
    const left = once(hub as unknown as EventEmitter, 'left');
    hub.emit('fault', new Error('a defect'));
    await expect(left).rejects.toThrow('a defect');
  });

  it('allows a listener to remove itself during its call', () => {
    const { hub } = createHub();
    const seen: string[] = [];
    const first = (): void => {
      seen.push('first');
      hub.off('left', first);
    };
    hub.on('left', first);
    hub.on('left', () => seen.push('second'));
    hub.emit('left');
    hub.emit('left');
    expect(seen).toEqual(['first', 'second', 'second']);
  });
});
