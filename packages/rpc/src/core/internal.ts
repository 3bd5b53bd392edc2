// For Konsul's other packages. Any release may change these names.

export { FRAME_HEADER_BYTES, writeFrameLength } from './frame-decoder.js';
export * from './index.js';
