// The intended changes since the last release that can break a program. Each needs an upgrade step in
// a changeset, unless no user doc shows the changed part. A release empties both lists.

export const EXPORT_BREAKS: readonly string[] = [
  // The simulator's option `defaults` had no effect.
  '@konsul/simulation.WorldDefaults is removed',
  ...[
    'FederationOptions.world',
    'RunOptions',
    'RunWithFaultsOptions.world',
    'RunWorldOptions',
    'World',
    'WorldOptions',
  ].map((type) => `${type}.defaults is removed`),
];

export const PROGRAM_BREAKS: readonly string[] = [];
