export type { AxisOptions, PictureOptions } from './frame.js';
export type { Band, LinePlotOptions, Point, Series } from './line-plot.js';
export { linePlot } from './line-plot.js';
export type { ScaleType } from './scale.js';
export type { Span } from './spans.js';
export { quantile } from './statistics.js';
