// For Konsul's other packages. Any release may change these names.

export {
  type EmptiedKind,
  findEmptied,
  isEmptied,
  parseMarked,
  stringifyMarked,
} from './emptied-values.js';
export { FRAME_HEADER_BYTES, writeFrameLength } from './frame-decoder.js';
export * from './index.js';
