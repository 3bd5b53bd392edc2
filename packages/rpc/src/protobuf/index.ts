export type { Codec, Malformed } from './codec.js';
export { isMalformed } from './codec.js';
export { maybe } from './field-modifiers.js';
export type { Fields } from './message.js';
export { messageCodec } from './message.js';
export type { Field, NestableCodec, PlainMethod } from './message-fields.js';
export { bytes, count, decimal, flag, many, nested, text, texts } from './message-fields.js';
export { Reader } from './safe-reader.js';
export { Writer } from './safe-writer.js';
