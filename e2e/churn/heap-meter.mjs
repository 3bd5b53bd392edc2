// Measures the live heap of any program that is started with
//   NODE_OPTIONS=--import=/path/to/heap-meter.mjs HEAP_FILE=heap.txt
// On SIGUSR2 it collects garbage, and appends a line with two numbers: the bytes of the objects and
// buffers that are left, and how many of these bytes are compiled code.
import { appendFileSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { getHeapCodeStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isMainThread } from 'node:worker_threads';

const file = process.env.HEAP_FILE;

if (file !== undefined && isMainThread) {
  process.on('SIGUSR2', async () => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc');
    // The memory of a buffer is freed only after the collection that found it.
    collect();
    await nextTurn();
    collect();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    const code = getHeapCodeStatistics();
    const codeBytes = code.code_and_metadata_size + code.bytecode_and_metadata_size;
    appendFileSync(file, `${heapUsed + arrayBuffers} ${codeBytes}\n`);
  });
}
