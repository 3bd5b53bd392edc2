/** The reasons that keys of several blocks give for having no effect. */
export const REASONS = {
  removed: 'current Consul has removed the key',
  fixed: 'Consul overrides it with a fixed value, too',
  paid: "it belongs to Consul's paid edition, and the free edition ignores it, too",
  oneNamespace: 'there are no namespaces or partitions, so everything is in the default one',
} as const;
