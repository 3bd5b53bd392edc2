// For Konsul's other packages. Any release may change these names.

export { barPlot } from './bar-plot.js';
export { cdfPlot } from './cdf-plot.js';
export { heatGrid } from './heat-grid.js';
export * from './index.js';
export { mean } from './statistics.js';
export { escapeText } from './svg.js';
