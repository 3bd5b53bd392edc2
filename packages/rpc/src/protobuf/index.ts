import protobuf from 'protobufjs/minimal.js';

export * from './codec.js';
export * from './field-modifiers.js';
export * from './message.js';
export * from './message-fields.js';
export * from './message-maps.js';
export * from './one-of.js';
export { Reader } from './safe-reader.js';
export { Writer } from './safe-writer.js';

/** How `toObject` of generated code represents values. */
export type IConversionOptions = protobuf.IConversionOptions;

/**
 * The helpers of protobufjs without its Long class: an absent 64-bit field is then the number 0 and
 * not an object. The host application's protobufjs is not changed.
 */
export const util: typeof protobuf.util = Object.create(protobuf.util, {
  Long: { value: undefined, enumerable: true },
});

/** The namespaces of generated modules, separate from those of the host application. */
export const roots: Record<string, Record<string, unknown>> = {};
