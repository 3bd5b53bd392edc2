// For Konsul's other packages. Any release may change these names.

export { isByGuest } from './guests.js';
export * from './index.js';
export { sealedCodec } from './sealed-codec.js';
