import { createHash } from 'node:crypto';
import { nativePrototype } from './internals.js';
import { type NodeProcess, perProcess } from './node-process.js';
import type { Patches } from './patches.js';

/** The result of checking a server's certificate. TLS 1.2 issues the session before that check. */
export interface Verdict {
  error?: Error | null;
}

interface ClientHandle {
  /** Only a server's handle has this function. */
  readonly oncertcb?: unknown;
  onnewsession(id: Buffer, session: Buffer): void;
}

/** The DER tags of two fields of OpenSSL's session, both in seconds: its timeout, and the lifetime of its ticket. */
const LIFETIME_TAGS = [0xa2, 0xa9];

const sessionsOf = perProcess(() => new Map<string, { endMs: number; verdict: Verdict }>());
const verdicts = new WeakMap<object, Verdict>();

/** A resumed session has no chain, so a handle starts with the verdict of the session that it offers. */
export function verdictOf(handle: object): Verdict {
  const verdict = verdicts.get(handle) ?? {};
  verdicts.set(handle, verdict);
  return verdict;
}

/** Lets a client's sessions expire on the node's clock. An endless session would hide an expired certificate. */
export function patchTlsSessions(patches: Patches): void {
  const prototype = nativePrototype('tls_wrap', 'TLSWrap') as ClientHandle;
  patches.inNodes(prototype, 'enableSessionCallbacks', ({ node, self, real }) => {
    const { onnewsession } = self;
    self.onnewsession = (id, session) => {
      if (!self.oncertcb) remember(node, self, session);
      onnewsession.call(self, id, session);
    };
    return real();
  });
  patches.inNodes(prototype, 'getSession', ({ node, self, real }) => {
    const session = real() as Buffer | undefined;
    if (session) remember(node, self, session);
    return session;
  });
  patches.inNodes(prototype, 'setSession', ({ node, self, real }, session: unknown) => {
    const known = session instanceof Uint8Array && sessionsOf(node).get(keyOf(session));
    if (!known) return real(session);
    if (node.host.clock.wallMs() > known.endMs) return undefined;
    verdicts.set(self, { ...known.verdict });
    return real(session);
  });
}

function remember(node: NodeProcess, handle: object, session: Buffer): void {
  const [sessions, key] = [sessionsOf(node), keyOf(session)];
  const endMs = node.host.clock.wallMs() + lifetimeMsOf(session);
  if (!sessions.has(key)) sessions.set(key, { endMs, verdict: verdictOf(handle) });
}

function keyOf(session: Uint8Array): string {
  return createHash('sha256').update(session).digest('base64');
}

function lifetimeMsOf(session: Buffer): number {
  let seconds = Infinity;
  for (let at = contentOf(session, 0).start; at < session.length;) {
    const field = contentOf(session, at);
    if (LIFETIME_TAGS.includes(session.readUint8(at))) {
      const { start, end } = contentOf(session, field.start);
      seconds = Math.min(seconds, session.readUintBE(start, end - start));
    }
    at = field.end;
  }
  return 1000 * seconds;
}

/** The place of the content of the DER value that begins at `at`. */
function contentOf(der: Buffer, at: number): { start: number; end: number } {
  const first = der.readUint8(at + 1);
  const lengthBytes = first < 0x80 ? 0 : first - 0x80;
  const start = at + 2 + lengthBytes;
  return { start, end: start + (lengthBytes === 0 ? first : der.readUintBE(at + 2, lengthBytes)) };
}
