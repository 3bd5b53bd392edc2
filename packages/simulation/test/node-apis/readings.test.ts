import os from 'node:os';
import { expect, it } from 'vitest';
import { outputOf } from '../programs/program-files.js';
import { openWorld } from './open-world.js';

const READINGS = `const os = require('os'), v8 = require('v8'), hooks = require('perf_hooks');
  const delay = hooks.monitorEventLoopDelay(), usage = process.cpuUsage();
  delay.enable();
  performance.mark('start');
  console.time();
  setTimeout(() => {
    const format = new Intl.DateTimeFormat('en', { year: 'numeric', timeZone: 'UTC' });
    console.timeEnd();
    console.log(JSON.stringify({
      load: [os.cpus(), os.loadavg(), os.freemem(), os.totalmem(), os.availableParallelism()],
      memory: [process.memoryUsage(), process.memoryUsage.rss(), process.availableMemory()],
      usage: [process.cpuUsage(usage), process.resourceUsage(), process.getActiveResourcesInfo()],
      heap: [v8.getHeapStatistics(), v8.getHeapSpaceStatistics(), v8.getHeapCodeStatistics()],
      times: [performance.measure('all', 'start').duration, performance.eventLoopUtilization().idle, delay.min > 0],
      years: [format.format(), format.formatToParts()[0].value, String(Temporal.Now.plainDateISO('UTC').year)],
    }));
    performance.clearMarks('start');
    performance.clearMeasures('all');
  }, 500);`;

it('the readings of the machine repeat, and follow the clock of the node', async () => {
  const output = await outputOf({ 'main.js': READINGS });
  expect(await outputOf({ 'main.js': READINGS })).toBe(output);
  const [timer, json = ''] = output.split('\n');
  expect(timer).toBe('default: 500ms');
  const { load, times, years } = JSON.parse(json);
  expect(load[0][0].times.idle).toBe(500);
  expect(times).toEqual([500, 500, true]);
  expect(years).toEqual(['2020', '2020', '2020']);
});

it('a node that is a function has them too', () => {
  const read = () => [process.pid, os.cpus()[0]?.model, os.totalmem()];
  const real = read();
  expect(openWorld().runIn('a', read)).toEqual([1000, 'Simulated CPU', 2 ** 33]);
  expect(read()).toEqual(real);
});

it('an observer of real durations fails the run', async () => {
  const main = "new PerformanceObserver(() => {}).observe({ entryTypes: ['gc', 'http'] })";
  await expect(outputOf({ 'main.js': main })).rejects.toThrow("PerformanceObserver of 'http'");
});

it('an observer gets its marks, and no garbage collection', async () => {
  const main = `const print = (list) => console.log(list.getEntries().map(({ name }) => name).join());
    new PerformanceObserver(print).observe({ entryTypes: ['gc', 'mark'] });
    new PerformanceObserver(print).observe({ type: 'gc' });
    performance.mark('ready');`;
  expect(await outputOf({ 'main.js': main })).toBe('ready\n');
});

it('the histogram of the event loop has a sample only while it is enabled', async () => {
  const main = `const delay = require('perf_hooks').monitorEventLoopDelay();
    const countAfterReset = () => (delay.reset(), delay.count);
    console.log(delay.enable(), delay.enable(), countAfterReset(), delay.disable(), countAfterReset());`;
  expect(await outputOf({ 'main.js': main })).toBe('true false 1 true 0\n');
});

it('a node sees no priority, memory limit or handles of the real process', async () => {
  const main = `console.log(require('os').getPriority(), process.constrainedMemory(),
    process._getActiveHandles(), process._getActiveRequests())`;
  expect(await outputOf({ 'main.js': main })).toBe('0 0 [] []\n');
});
