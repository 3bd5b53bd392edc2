// The share of each package's lines, in percent, that `npm test` must run. Raise a floor when the
// figure has risen. A floor lies a little below its figure, because some lines run only after
// a race, or as root.

/** `folders` holds for each folder of the package's `src`, without the folders below it. */
export const COVERAGE_FLOORS = {
  agent: { lines: 75.1 },
  'area-transport': { lines: 97.8 },
  client: { lines: 80.1 },
  cluster: { lines: 92, folders: 80 },
  discovery: { lines: 91.4 },
  'federation-router': { lines: 96.6 },
  mesh: { lines: 88.6 },
  raft: { lines: 90.2 },
  replicator: { lines: 82.6 },
  rpc: { lines: 97.1 },
  runtime: { lines: 98.1 },
  serf: { lines: 88.8 },
  simulation: { lines: 97 },
  swim: { lines: 93.2 },
};
