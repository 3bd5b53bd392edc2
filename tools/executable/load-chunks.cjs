// Loads the chunks of the program from the executable's assets, each when it is first required. So
// a command reads and compiles only its own code.
const { compileFunction } = require('node:vm');

const PARAMETERS = ['exports', 'require', 'module', '__filename'];

/** The name of the asset that holds a chunk's compiled code. */
const codeNameOf = (name) => `${name}.code`;

/**
 * Compiles a chunk into the function that runs it. V8 ignores compiled code that another version or
 * other flags have made, and compiles the source.
 *
 * @param {string} name the file name in stack traces.
 * @param {Buffer} source in ASCII.
 * @param {{ cachedData?: Buffer, produceCachedData?: boolean }} options
 */
function compileChunk(name, source, options) {
  return compileFunction(source.toString('latin1'), PARAMETERS, { filename: name, ...options });
}

/**
 * @param {(name: string) => Buffer} readAsset
 * @returns {(id: string) => unknown} the `require` of the chunks. It also gives Node's modules.
 */
function createChunkRequire(readAsset) {
  const modules = new Map();
  return function requireChunk(id) {
    if (!id.startsWith('./')) return require(id);
    const name = id.slice(2);
    if (modules.has(name)) return modules.get(name).exports;
    const run = compileChunk(name, readAsset(name), { cachedData: readAsset(codeNameOf(name)) });
    const module = { exports: {} };
    // Register the chunk before it runs, since chunks may require each other in a circle.
    modules.set(name, module);
    try {
      run.call(module.exports, module.exports, requireChunk, module, process.execPath);
    } catch (error) {
      modules.delete(name);
      throw error;
    }
    return module.exports;
  };
}

module.exports = { codeNameOf, compileChunk, createChunkRequire };
