import protobuf from 'protobufjs/minimal.js';

/** The declared type of a 64-bit field in generated code; only numbers are accepted. */
type Integer64 = Parameters<protobuf.Writer['uint64']>[0];

const LONE_SURROGATES = /\p{Surrogate}/gu;

/**
 * Writes protobuf. A 64-bit value that the reader would refuse throws a RangeError, so that
 * everything written can be read again exactly.
 */
export class Writer extends protobuf.BufferWriter {
  /** Generated code calls this factory. */
  static override create(): Writer {
    return new Writer();
  }

  /**
   * Writes a lone surrogate as U+FFFD. In a short text, protobufjs would write it as invalid UTF-8,
   * and a strict reader would refuse the whole message.
   */
  override string(value: string): protobuf.Writer {
    const start = this.pos;
    super.string(value);
    const isShortAscii = this.pos - start === 1 + value.length;
    if (isShortAscii || value.search(LONE_SURROGATES) === -1) return this;
    this.pos = start;
    super.string(value.replace(LONE_SURROGATES, '\ufffd'));
    return this;
  }

  override uint64(value: Integer64): this {
    super.uint64(checkSafe(value, 0));
    return this;
  }

  override int64(value: Integer64): this {
    super.int64(checkSafe(value, Number.MIN_SAFE_INTEGER));
    return this;
  }

  override sint64(value: Integer64): this {
    super.sint64(checkSafe(value, Number.MIN_SAFE_INTEGER));
    return this;
  }

  override fixed64(value: Integer64): this {
    super.fixed64(checkSafe(value, 0));
    return this;
  }

  override sfixed64(value: Integer64): this {
    super.sfixed64(checkSafe(value, Number.MIN_SAFE_INTEGER));
    return this;
  }
}

function checkSafe(value: Integer64, min: number): number {
  if (typeof value !== 'number' || !Number.isSafeInteger(value) || value < min)
    throw new RangeError(`64-bit value ${String(value)} is not a safe integer of at least ${min}`);
  return value;
}
