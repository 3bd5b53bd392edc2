// For Konsul's other packages. Any release may change these names.

export { booleanFlags, listFlags, valueFlags } from './flag-spec.js';
export { formatTable } from './format-table.js';
export { examplesOf } from './help.js';
export * from './index.js';
export { randomKey } from './random-key.js';
