// The share of each package's lines, in percent, that `npm test` must run. Raise a floor when the
// figure has risen. A floor lies a little below its figure, because some lines run only after
// a race, as root, or on one version of Node.

/** `folders` holds for each folder of the package's `src`, without the folders below it. */
export const COVERAGE_FLOORS = {
  cluster: { lines: 92, folders: 80 },
};
