// Stryker needs isolated test files: with the package's shared modules, it runs no test after the first failure.
// biome-ignore lint/style/noDefaultExport: Vitest reads the default export.
export default {
  test: { include: ['src/{core,store/core}/**/*.test.ts'], testTimeout: 60_000 },
};
