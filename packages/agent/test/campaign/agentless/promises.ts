export const PROMISES = {
  served: 'a living instance is served',
  once: 'no instance is listed twice',
  final: 'a removed instance stays away',
  noticed: 'a dead instance turns critical in time',
  hidden: 'a dead instance leaves the catalog in time',
  returns: 'a hidden instance returns when it is heard',
  quiet: 'heartbeats write nothing',
  steps: 'the steps of the story succeed',
} as const;
