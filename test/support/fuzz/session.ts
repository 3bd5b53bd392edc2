/**
 * One step of a session with a core. `kind` tells packets, streams and the passage of time apart.
 */
export interface SessionStep {
  /** 0 to 255; each target defines the meaning. */
  readonly kind: number;
  /** 0 to 65,535: the sender, or a duration. */
  readonly value: number;
  /** At most 65,535 bytes. */
  readonly bytes: Uint8Array;
}

const HEADER_BYTES = 5;

/** Encodes a whole session as one input, so that it can be kept as a line of hex like any other. */
export function writeSession(steps: readonly SessionStep[]): Uint8Array {
  const sizes = steps.map(({ bytes }) => HEADER_BYTES + bytes.length);
  const session = Buffer.alloc(sizes.reduce((sum, size) => sum + size, 0));
  let offset = 0;
  for (const { kind, value, bytes } of steps) {
    offset = session.writeUInt8(kind, offset);
    offset = session.writeUInt16BE(value, offset);
    offset = session.writeUInt16BE(bytes.length, offset);
    session.set(bytes, offset);
    offset += bytes.length;
  }
  return Uint8Array.from(session);
}

/** Decodes the output of {@link writeSession}. */
export function readSession(session: Uint8Array): readonly SessionStep[] {
  const view = Buffer.from(session);
  const steps: SessionStep[] = [];
  for (let offset = 0; offset + HEADER_BYTES <= view.length;) {
    const end = offset + HEADER_BYTES + view.readUInt16BE(offset + 3);
    const bytes = Uint8Array.from(view.subarray(offset + HEADER_BYTES, end));
    steps.push({ kind: view[offset] ?? 0, value: view.readUInt16BE(offset + 1), bytes });
    offset = end;
  }
  return steps;
}
