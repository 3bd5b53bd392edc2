import type { Codec } from '../store/codec.js';
import { fieldCodec, flag, messageCodec, text, texts } from '../store/message.js';

/** A request without parameters. */
export type NoRequest = Readonly<Record<string, never>>;

/** Codec of {@link NoRequest}. */
export const noRequestCodec: Codec<NoRequest> = messageCodec({});

/** The request for one object by its name. */
export interface NameRequest {
  readonly name: string;
}

/** Codec of {@link NameRequest}. */
export const nameRequestCodec: Codec<NameRequest> = messageCodec<NameRequest>({ name: text(1) });

/** Codec of one text. */
export const textCodec: Codec<string> = fieldCodec(text(1));

/** Codec of texts. */
export const textsCodec: Codec<readonly string[]> = fieldCodec(texts(1));

/**
 * Codec of the result of a write: whether its condition was met. A write without a condition gives
 * true.
 */
export const outcomeCodec: Codec<boolean> = fieldCodec(flag(1));
