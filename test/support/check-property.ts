import * as fc from 'fast-check';

/**
 * Runs a property like `fc.assert`, but returns the outcome instead of throwing a failure. It is for
 * tests that expect a counterexample.
 */
export async function checkProperty<Values>(
  property: fc.Property<Values>,
  parameters: Omit<fc.Parameters<Values>, 'plugins' | 'noDefaultPlugins'> = {},
): Promise<fc.RunDetails<Values>> {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<Values>>();
  await fc.assert(property, {
    ...parameters,
    noDefaultPlugins: true,
    plugins: [() => ({ onAllRunsComplete: resolve })],
  });
  return await promise;
}
