/**
 * Returns the free memory of the C library to the system. glibc keeps all of it that lies between
 * blocks in use, which after a load is more than a small agent's heap. `node:ffi` needs no flag since
 * Node 26.9, which is why the package's `engines` names that release.
 */
export function releaseFreeMemory(): void {
  const { emitWarning } = process;
  try {
    // Node warns that the module is experimental, about which an operator can do nothing.
    process.emitWarning = () => undefined;
    using library = process.getBuiltinModule('node:ffi').dlopen(null, {
      malloc_trim: { arguments: ['u64'], return: 'i32' },
    });
    library.functions.malloc_trim(0n);
  } catch {
    // Only glibc has the function, and Node's flags can forbid the module. The agent stays larger.
  } finally {
    process.emitWarning = emitWarning;
  }
}
