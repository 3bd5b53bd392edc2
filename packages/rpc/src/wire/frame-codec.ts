import { type CallError, FRAME_HEADER_BYTES, type Frame, writeFrameLength } from '../core/index.js';
import { Writer } from '../protobuf/index.js';
import { konsul } from './gen/rpc.js';

/** The most bytes that a frame adds to its body: numbers and the method's name. */
export const FRAME_OVERHEAD_BYTES = 1024;

/** The longest name of a method, in UTF-16 units. */
export const METHOD_LENGTH_MAX = 200;

const ERROR_TEXT_LENGTH_MAX = 1024;

/**
 * Bodies up to this size are copied. Otherwise a small body that the caller keeps would hold a
 * whole socket buffer in memory.
 */
const COPIED_BODY_BYTES_MAX = 4096;

/** Encodes a frame of protocol `rpc` with its length before it, ready to be written. */
export function encodeRpcFrame(frame: Frame): Uint8Array {
  const writer = konsul.rpc.Frame.encode(toMessage(frame), Writer.create());
  const bytes = Buffer.allocUnsafe(FRAME_HEADER_BYTES + writer.pos);
  writeFrameLength(bytes, writer.pos);
  return writer.finishInto(bytes, FRAME_HEADER_BYTES);
}

/** @returns undefined when the payload is not a known frame. Never throws. */
export function decodeRpcFrame(payload: Uint8Array): Frame | undefined {
  try {
    return fromMessage(konsul.rpc.Frame.decode(payload));
  } catch {
    return undefined;
  }
}

function toMessage(frame: Frame): konsul.rpc.Frame.$Properties {
  switch (frame.type) {
    case 'request':
      return { request: frame };
    case 'response': {
      const { id, more, body, error } = frame;
      if (error === undefined) return { response: { id, more, body } };
      return { response: { id, more, error: toErrorMessage(error) } };
    }
    case 'cancel':
      return { cancel: frame };
    case 'credit':
      return { credit: frame };
    case 'ping':
      return { ping: frame };
    case 'pong':
      return { pong: frame };
    case 'go-away':
      return { goAway: frame };
  }
}

function toErrorMessage(error: CallError): konsul.rpc.Error.$Properties {
  return {
    code: error.code.slice(0, METHOD_LENGTH_MAX),
    message: error.message.slice(0, ERROR_TEXT_LENGTH_MAX),
    notRun: error.isNotRun,
    byProtocol: error.isByProtocol,
    ...(error.reason ? { reason: error.reason.slice(0, METHOD_LENGTH_MAX) } : {}),
  };
}

function fromMessage(message: konsul.rpc.Frame & konsul.rpc.Frame.$Shape): Frame | undefined {
  switch (message.kind) {
    case 'request': {
      const { id, method, deadlineMs, windowBytes, body } = message.request as konsul.rpc.Request;
      return { type: 'request', id, method, deadlineMs, windowBytes, body: ownBody(body) };
    }
    case 'response': {
      const { id, more, error, body } = message.response as konsul.rpc.Response;
      const base = { type: 'response', id, more, body: ownBody(body) } as const;
      return error == null ? base : { ...base, error: fromErrorMessage(error) };
    }
    case 'cancel':
      return { type: 'cancel', id: message.cancel.id ?? 0 };
    case 'credit':
      return { type: 'credit', id: message.credit.id ?? 0, bytes: message.credit.bytes ?? 0 };
    case 'ping':
      return { type: 'ping', nonce: message.ping.nonce ?? 0 };
    case 'pong':
      return { type: 'pong', nonce: message.pong.nonce ?? 0 };
    case 'goAway': {
      const { lastId, reason } = message.goAway;
      return { type: 'go-away', lastId: lastId ?? 0, reason: reason ?? '' };
    }
    default:
      return undefined;
  }
}

function fromErrorMessage(error: konsul.rpc.Error.$Properties): CallError {
  return {
    code: error.code ?? '',
    message: error.message ?? '',
    isNotRun: error.notRun ?? false,
    isByProtocol: error.byProtocol ?? false,
    ...(error.reason ? { reason: error.reason } : {}),
  };
}

/**
 * Copies small bodies into Node's shared buffer pool. A separate allocation for each would take
 * most of a call's time.
 */
function ownBody(body: Uint8Array): Uint8Array {
  const { buffer, byteOffset, length } =
    body.length <= COPIED_BODY_BYTES_MAX ? Buffer.from(body) : body;
  // Return a plain Uint8Array: `slice` of a Buffer gives a view and not a copy.
  return new Uint8Array(buffer, byteOffset, length);
}
