import type { FederationRecord } from '../../src/core/index.js';
import type { Message } from '../../src/core/messages.js';
import {
  heardAs,
  type Reader,
  sealingSecrets,
  type withoutSecrets,
} from '../../src/core/secrecy.js';

/**
 * A message in flight. Its seals are simply the secrets themselves, since the simulation forges
 * none.
 */
export interface Letter<Sent extends Message> {
  readonly message: Sent | undefined;
  readonly secrets: readonly string[];
}

/**
 * How a message is sent: the sender's federation record, and for a call the name of the called
 * datacenter.
 */
export interface Sending {
  readonly record: FederationRecord | undefined;
  readonly called?: string;
  readonly withoutSecrets: typeof withoutSecrets;
}

export function writeLetter<Sent extends Message>(
  message: Sent | undefined,
  { record, called, withoutSecrets: strip }: Sending,
): Letter<Sent> {
  if (message === undefined) return { message, secrets: [] };
  return { message: strip(message, called), secrets: sealingSecrets(message, record) };
}

export function readLetter<Sent extends Message>(
  { message, secrets }: Letter<Sent>,
  reader: Reader,
): Sent | undefined {
  return message && heardAs(message, reader, (secret) => secrets.indexOf(secret));
}

/** The content of a message as text, without the data. */
export function textOf(message: Message): string {
  return JSON.stringify(message, (_, value) => (value instanceof Uint8Array ? undefined : value));
}
