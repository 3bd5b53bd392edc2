// For Konsul's other packages. Any release may change these names.

export { routeProblem } from './advert.js';
export * from './index.js';
