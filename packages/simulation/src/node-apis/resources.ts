import { type AsyncHook, createHook } from 'node:async_hooks';
import { adoptHttp2Session } from './http2-session.js';
import { adoptMessagePort } from './message-ports.js';
import { currentProcess, type NodeProcess } from './node-process.js';
import { refuseResource } from './refusals.js';
import { adoptCryptoJob } from './thread-pool.js';
import { adoptImmediate, adoptTimeout } from './timers.js';
import { notePromise } from './uncaught.js';

const ADOPTED: Readonly<Record<string, (node: NodeProcess, resource: never) => void>> = {
  PROMISE: notePromise,
  Timeout: adoptTimeout,
  Immediate: adoptImmediate,
  MESSAGEPORT: adoptMessagePort,
  HTTP2SESSION: adoptHttp2Session,
  // The seed cannot determine bytes that the thread pool draws. A synchronous job gets no callback.
  RANDOMBYTESREQUEST: (node, job: object) =>
    refuseResource(node, 'randomBytes', () => 'ondone' in job),
};

/** A node's file requests end in the patched binding, so a native handle or promise belongs to a real file. */
const REFUSED = /^(FSREQPROMISE|DIRHANDLE|FSEVENTWRAP|STATWATCHER|GET.*REQWRAP|QUERYWRAP|WORKER)$/;
const CRYPTO_JOB = /^(?!HTTP).*REQUEST$/;

/**
 * Sees everything asynchronous that a node starts, by whichever function, and moves it to the world or fails the run.
 * Node calls the hook from the constructor of each resource.
 */
export function watchResources(): AsyncHook {
  const init = (_id: number, type: string, _trigger: number, resource: object): void => {
    const node = currentProcess();
    if (node === undefined) return;
    const adopt = ADOPTED[type];
    if (adopt !== undefined) adopt(node, resource as never);
    else if (CRYPTO_JOB.test(type)) adoptCryptoJob(node, resource);
    else if (type === 'FILEHANDLE')
      node.host.fail(new Error('respondWithFile and respondWithFD of HTTP/2 are not simulated'));
    else if (REFUSED.test(type)) refuseResource(node, type);
  };
  return createHook({ init }).enable();
}
