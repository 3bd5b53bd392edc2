import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runInNewContext } from 'node:vm';
import { afterAll, describe, expect, test } from 'vitest';
import { httpSummary } from '../explain/http-summary.js';
import { timelineOf } from '../explain/timeline.js';
import { applyFaultPlan } from '../fault-plan.js';
import { parseAnyFaultPlan } from '../fault-plan-text.js';
import { World } from '../world.js';
import type { WorldOptions } from '../world-options.js';
import type { PageData } from './page-data.js';
import {
  drawHeads,
  drawOngoing,
  drawView,
  layOut,
  type Painter,
  painterSource,
} from './script-draw.js';
import { type PageOptions, writePage } from './write-page.js';

const folder = mkdtempSync(join(tmpdir(), 'konsul-page-'));
afterAll(() => rmSync(folder, { recursive: true }));
const LINK = { latency: { type: 'fixed', ms: 10 } } as const;

function pageOf(world: World, options?: PageOptions): { html: string; data: PageData } {
  const file = writePage(world, pathToFileURL(join(folder, 'run.html')), options);
  const html = readFileSync(file, 'utf8');
  return { html, data: JSON.parse(/id="data">(.*?)<\/script>/.exec(html)?.[1] ?? '') };
}

function arrowsOf({ arrows, rows }: PageData): string[] {
  return arrows.map(
    ({ fromRow, toRow, fate }) => `${rows[fromRow]?.[0]}-${rows[toRow]?.[0]} ${fate}`,
  );
}

/** `a` sends a datagram to `b` every 100 ms, from 100 ms on. */
async function pingingWorld(plan: string, options: Partial<WorldOptions> = {}): Promise<World> {
  const world = new World({ seed: 1, link: LINK, ...options });
  world.addNode('b', async (node) => void (await node.datagram(7).listen(() => undefined)));
  world.addNode('a', async ({ datagram, clock }) => {
    const socket = datagram(7);
    await socket.listen(() => undefined);
    const ping = (): void => {
      socket.send({ host: world.addressOf('b'), port: 7 }, new Uint8Array(3));
      clock.schedule(clock.nowMs() + 100, ping);
    };
    clock.schedule(100, ping);
  });
  applyFaultPlan(world, parseAnyFaultPlan(plan));
  await world.settle();
  return world;
}

describe('the data of a page', () => {
  test('connects each datagram with its deliveries or its loss', async () => {
    const world = await pingingWorld(`at 150ms for 100ms partition a | b
      at 250ms for 100ms links a > b duplicateRatio=1`);
    world.run(405);
    expect(arrowsOf(pageOf(world).data)).toEqual([
      '100-110 arrived',
      '200-200 lost',
      '300-310 arrived',
      '300-310 arrived',
      '400-400 pending',
    ]);
  });

  test('shows when a segment was sent, and that a crash has lost one', async () => {
    const world = new World({ seed: 1, link: LINK });
    world.addNode('b', async (node) => {
      await node.stream(80).listen((stream) => stream.setHandlers({ data: () => undefined }));
    });
    world.addNode('a', async ({ stream, clock }) => {
      const to = { host: world.addressOf('b'), port: 80 };
      const connection = await stream(0).connect(to, { timeoutMs: 100 });
      const request = Buffer.from('PUT /<a?token=secret HTTP/1.1\r\n');
      for (const atMs of [50, 100]) clock.schedule(atMs, () => connection.write(request));
    });
    applyFaultPlan(world, parseAnyFaultPlan('at 105ms for 20ms crash b power'));
    await world.runAsync(300);
    const { html, data } = pageOf(world);
    expect(arrowsOf(data)).toEqual(['50-60 arrived', '100-100 lost']);
    expect(html).toContain('sends PUT /&lt;a?… (31 B) to b:80, which never arrives');
    expect(html).not.toMatch(/secret|PUT \/<a/);
  });

  test('has a band for each fault, and none for the closing of the world', async () => {
    const world = await pingingWorld(`at 10ms for 50ms pause b
      at 20ms for 10ms crash b process
      at 100.5ms for 20ms slow-disk a
      at 150ms for 1s block b > a`);
    world.run(190);
    await world.close();
    const { bands, rows } = pageOf(world).data;
    expect(
      bands.map((one) => [one.html, one.lanes, rows[one.fromRow]?.[0], rows[one.toRow]?.[0]]),
    ).toEqual([
      ['paused', [0], 10, 20],
      ['process killed', [0], 20, 30],
      ['syncs stall', [1], 100.5, 110],
      ['block b &gt; a', [0, 1], 150, 190],
    ]);
  });

  test('tells an exit with 0 from a fault, and shows a power failure after it', async () => {
    const world = new World({ seed: 1, interceptsNodeApis: true });
    const file = join(folder, 'exit.cjs');
    writeFileSync(file, 'process.exitCode = Number(process.argv[2]);');
    for (const code of ['0', '1']) world.addProgram(`exits-${code}`, file, { args: [code] });
    await world.runAsync(10);
    world.crash('exits-0');
    await world.close();
    const { bands, rows } = pageOf(world).data;
    expect(bands.map(({ kind, html, fromRow }) => [kind, html, rows[fromRow]?.[3]])).toEqual([
      ['finished', 'exit 0', 'plain'],
      ['down', 'exit 1', 'warning'],
      ['down', 'power failure', 'warning'],
    ]);
  });

  test('keeps a fault whose start the trace has dropped, and says that lines are missing', async () => {
    const world = await pingingWorld('at 0ms for 1h block b > a', { trace: { linesMax: 9 } });
    world.run(300_050);
    const { html, data } = pageOf(world);
    expect(html).toContain('The first 5994 lines of the trace were dropped');
    expect(data.bands).toMatchObject([{ fromRow: -1, toRow: 9 }]);
    const layout = layOut(
      data,
      { lanes: new Set([0, 1]), kinds: new Set(['message']), search: '' },
      900,
    );
    expect(drawOngoing(data, layout, { top: 0, height: 99, focusRow: 0 })).toContain(
      'Ongoing: block b &gt; a',
    );
    expect(data.arrows.map(({ fromRow }) => fromRow)).toEqual([-1, 1, 3, 5, 7]);
    // The run has sent 3,000 messages.
    expect(timelineOf(world.trace).messages.length).toBeLessThan(1100);
  });

  test('has the syncs of node.disk', async () => {
    const world = new World({ seed: 1 });
    world.addNode('a', async ({ disk }) => {
      const file = await disk.open('/a', { create: true });
      await file.sync();
      await disk.syncDirectory('/');
      world.disk('a').inject({ operation: 'sync', code: 'EIO' });
      await file.sync().catch(() => undefined);
    });
    await world.settle();
    const files = pageOf(world).data.rows.filter(([, , kind]) => kind === 'file');
    expect(files.map(([, , , , html]) => html)).toEqual([
      'file sync /a',
      'file sync /',
      'file failed sync /a EIO',
    ]);
  });

  test('names a crash before the slow links that have begun after it', async () => {
    const world = await pingingWorld(`at 1ms for 1s crash b power
      at 2ms for 1s links a > b latency=fixed:50`);
    world.run(300);
    const { data } = pageOf(world);
    const layout = layOut(data, { lanes: new Set([0]), kinds: new Set(), search: '' }, 900);
    const html = drawOngoing(data, layout, { top: 0, height: 99, focusRow: 0 });
    expect(html).toContain('Ongoing: b: power failure; degrade');
  });

  test('opens at the given line, marks a split read, and shows a change of direction as an escape', () => {
    const world = new World({ seed: 1 });
    world.addNode('a', (node) => {
      node.trace('reads 4 of 9 B, and the rest later');
      node.trace('stdout \u202e');
    });
    const { rows, focusRow } = pageOf(world, { failureLine: 1 }).data;
    expect(rows[focusRow]).toEqual([
      0,
      0,
      'message',
      'warning',
      'reads 4 of 9 B, and the rest later',
    ]);
    expect(rows[2]?.[4]).toBe('stdout \\u202e');
  });

  test('has no markup and no false event from a program', () => {
    const world = new World({ seed: 1 });
    const markup = '<!--<script><img>';
    world.addNode('<img', (node) => {
      for (const text of [markup, 'crash power', 'x\n0.000 b: file lost /a'])
        node.trace(`stdout ${text}`);
    });
    const { html, data } = pageOf(world, { failure: new Error(markup), plan: markup });
    expect(html).not.toMatch(/<img|<!--/);
    expect(data.rows.map(([, , kind]) => kind).join()).toBe('fault,output,output,output,end');
  });

  test('shows the failure of a checker by itself, and the values that Vitest shortens', () => {
    const world = new World({ seed: 1 });
    world.check('never', () => expect(1).toBe(2));
    world.clock.schedule(1, () => undefined);
    expect(() => world.run(1)).toThrow('checker never');
    expect(pageOf(world).html).toMatch(/Failed run of seed 1.*checker never/s);
    const failure = Object.assign(new Error('[ …(1) ]'), { showDiff: true, actual: [7] });
    expect(pageOf(world, { failure }).html).toContain('actual: [ 7 ]');
  });
});

test('the script draws only the rows in view, and needs nothing outside its source', async () => {
  const world = await pingingWorld('at 950ms for 100ms partition a | b');
  world.note('a', 'file sync /a');
  world.run(10_000);
  const { data } = pageOf(world);
  const draw = (painter: Painter, lanes: number[], search = ''): string => {
    const kinds = new Set(['message', 'fault', 'file']);
    const layout = painter.layOut(data, { lanes: new Set(lanes), kinds, search }, 1000);
    const view = { top: 0, height: 30 * layout.rowHeight, focusRow: 0 };
    return painter.drawHeads(data, layout) + painter.drawView(data, layout, view);
  };
  const painter = { layOut, drawHeads, drawView, drawOngoing };
  const both = draw(painter, [0, 1]);
  expect(both.match(/class="row/g)).toHaveLength(31);
  expect(both).toMatch(/class="band network".*class="arrow lost/);
  expect(draw(painter, [0])).not.toMatch(/sends|arrow/);
  expect(draw(painter, [0, 1], 'PARTITION').match(/class="row \w+/g)).toHaveLength(3);
  expect(draw(runInNewContext(painterSource()), [0, 1])).toBe(both);
});

test.each([
  ['GET /v1/kv/a HTTP/1.1', 'GET /v1/kv/a'],
  ['DELETE /token/5b1d4b5c-6a06-4d1e-9c0a-0b2b6e3b8f11?dc=a HTTP/1.1', 'DELETE /token/…?…'],
  [`GET /${'a/'.repeat(75)}5b1d4b5c-6a06-4d1e-9c0a HTTP/1.1`, `GET /${'a/'.repeat(75)}…`],
  ['GET /cart;jsessionid=secret HTTP/1.1', 'GET /cart'],
  ['HTTP/1.1 404 Not Found\r\nSet-Cookie: a', '404 Not Found'],
  ['GET http://user:password@host/ HTTP/1.1', undefined],
  ['PASS secret', undefined],
])('the summary of %j', (head, summary) => {
  expect(httpSummary(Buffer.from(head))).toBe(summary);
});

test('the page shows the end of a connection and the notes of a test', async () => {
  const world = new World({ seed: 1, link: LINK });
  world.addNode('b', async ({ stream }) => {
    await stream(7).listen((accepted) => accepted.setHandlers({ data() {} }));
  });
  world.addNode('a', async ({ stream }) => {
    const connection = await stream(8).connect(
      { host: world.addressOf('b'), port: 7 },
      { timeoutMs: 50 },
    );
    connection.end();
  });
  await world.runAsync(100);
  world.note('a', 'has sent all');
  world.note('test', 'checks the result');
  const texts = pageOf(world).data.rows.map(([, lane, kind, , html]) => `${lane} ${kind} ${html}`);
  expect(texts.slice(-4, -1)).toEqual([
    expect.stringMatching(/^0 connection a:\d+ has closed its connection to b:7$/),
    '1 note has sent all',
    '-1 note test: checks the result',
  ]);
});
