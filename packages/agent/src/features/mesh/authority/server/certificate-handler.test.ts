import type { Hello, PortListener } from '@konsul/rpc';
import { type ByteStream, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test, vi } from 'vitest';
import type { AgentConfig } from '../../../../config/agent-config.js';
import { requestEnvelopeCodec } from '../../../../request/envelope-codec.js';
import { REQUEST_METHOD } from '../../../../request/peer-calls.js';
import { autoEncryptSign, caSign } from '../endpoints.js';
import {
  AUTO_ENCRYPT,
  serveUnauthenticated,
  unauthenticatedRefusal,
} from './certificate-handler.js';

const own = { datacenter: 'dc1' };

function asked(endpoint: string, datacenter = ''): Uint8Array {
  const limits = { consistency: 'default', minIndex: 0, waitMs: 0, maxStaleMs: 0 } as const;
  return requestEnvelopeCodec.encode({
    ...{ endpoint, datacenter, token: '', body: new Uint8Array(0) },
    ...limits,
  });
}

test('a caller without a certificate may ask this datacenter for one, and for nothing else', () => {
  const body = asked(autoEncryptSign.name);
  expect(unauthenticatedRefusal(REQUEST_METHOD, body, own)).toBeUndefined();
  expect(
    unauthenticatedRefusal(REQUEST_METHOD, asked(autoEncryptSign.name, 'dc1'), own),
  ).toBeUndefined();
  const refused = [
    unauthenticatedRefusal('konsul.other', body, own),
    unauthenticatedRefusal(REQUEST_METHOD, asked(caSign.name), own),
    unauthenticatedRefusal(REQUEST_METHOD, asked(autoEncryptSign.name, 'dc2'), own),
    unauthenticatedRefusal(REQUEST_METHOD, Uint8Array.of(255), own),
  ];
  for (const refusal of refused) expect(refusal).toContain('may only request a certificate');
});

test('a connection that asks for a certificate does not change the metric of all connections', () => {
  const nothing = (): void => undefined;
  const remote = { host: '10.0.0.1', port: 1 };
  const stream: ByteStream = {
    ...{ remote, bufferedBytes: 0, write: () => true },
    ...{ setHandlers: nothing, pause: nothing, resume: nothing, end: nothing, destroy: nothing },
  };
  const handle: PortListener['handle'] = (_, onConnection) => {
    onConnection({ stream, remote, version: 1, isEncrypted: true, hello: {} as Hello });
    return nothing;
  };
  const gauge = vi.fn();
  const context = {
    ...{ config: {} as AgentConfig, clock: new VirtualClock(), logger: silentLogger },
    metrics: { gauge, increment: nothing, sample: nothing },
  };
  const requests = { answerEnvelope: () => Promise.reject(new Error('nobody asks')) };
  serveUnauthenticated(AUTO_ENCRYPT, { handle } as PortListener, requests, context);
  expect(gauge).not.toHaveBeenCalled();
});
