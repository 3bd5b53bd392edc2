import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import http from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Element, type HTMLInputElement, Window } from 'happy-dom';
import { expect, onTestFinished, test } from 'vitest';
import { World } from '../world.js';
import * as painter from './script-draw.js';
import { showPage } from './script-main.js';
import { writePage } from './write-page.js';

/** A run in which `a` crashes at 10 ms, and `b` crashes at 20 ms. */
function runWithCrashes(): World {
  const world = new World({ seed: 1 });
  for (const name of ['a', 'b']) world.addNode(name, () => undefined);
  for (const [name, atMs] of [
    ['a', 10],
    ['b', 20],
  ] as const) {
    world.run(atMs);
    world.note(name, `<b>${name}</b> is ready`);
    world.crash(name);
  }
  return world;
}

/** The page of a world whose test has failed. */
function openPage(world: World = runWithCrashes()) {
  const folder = mkdtempSync(join(tmpdir(), 'konsul-page-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = writePage(world, join(folder, 'run.html'), { failure: new Error('no answer') });

  const window = new Window();
  onTestFinished(() => window.happyDOM.close());
  const { document } = window;
  document.write(readFileSync(file, 'utf8'));
  const find = (selector: string) => document.querySelector(selector) as HTMLInputElement;
  // This DOM computes no layout.
  Object.defineProperties(find('#events'), {
    clientWidth: { value: 1000 },
    clientHeight: { value: 600 },
  });
  showPage(window as never, painter);
  const textOf = (row: Element): string =>
    [row.firstChild, ...(row.lastChild?.childNodes ?? [])]
      .map((part) => part?.textContent)
      .join(' ');
  return {
    find,
    rows: () => [...document.querySelectorAll('.row')].map(textOf),
    focus: () => textOf(find('.row.focus')),
    scrollTo(top: number): void {
      find('#events').scrollTop = top;
      find('#events').dispatchEvent(new window.Event('scroll'));
    },
    search(text: string): void {
      find('#search').value = text;
      find('#search').dispatchEvent(new window.Event('input', { bubbles: true }));
    },
  };
}

test('the page opens at the failure, and its buttons step through the faults', () => {
  const { find, focus } = openPage();
  const after = (button: string): string => {
    find(button).click();
    return focus();
  };
  expect(focus()).toMatch(/failure: no answer/);
  expect(find('#next').disabled).toBe(true);
  expect(after('#previous')).toMatch(/^20\.000 b /);
  expect(after('#previous')).toMatch(/^10\.000 a /);
  expect(find('#previous').disabled).toBe(true);
  expect(after('#next')).toMatch(/^20\.000 b /);
  expect(after('#jump')).toMatch(/failure: no answer/);
});

test("the browser's late report of a jump replaces no row, and scrolling draws the new ones", () => {
  const world = runWithCrashes();
  for (let count = 0; count < 100; count += 1) world.note('a', `line ${count}`);
  const { find, rows, scrollTo } = openPage(world);
  const row = find('.row.focus');
  const top = find('#events').scrollTop;
  scrollTo(top);
  expect(row.isConnected).toBe(true);
  const atEnd = rows();
  scrollTo(0);
  expect(rows()).toContain('10.000 a <b>a</b> is ready');
  scrollTo(top);
  expect(rows()).toEqual(atEnd);
});

test('filters hide events, but never the failure', () => {
  const { find, rows, search } = openPage();
  const all = rows();
  const failure = all.at(-1);
  find('#nodes input').click();
  expect(rows()).toEqual(all.filter((row) => !/^\S+ a /.test(row)));
  find('#all').click();
  expect(rows()).toEqual(all);
  search('is ready');
  expect(rows()).toEqual(['10.000 a <b>a</b> is ready', '20.000 b <b>b</b> is ready', failure]);
  expect(find('#count').textContent).toBe(`2 of ${all.length - 1} events`);
  find('#all').click();
  expect(rows()).toEqual([failure]);
});

test('a click shows the whole event, as text', () => {
  const { find, search } = openPage();
  search('is ready');
  find('.row').click();
  expect(find('#detail').textContent).toBe('10 ms a <b>a</b> is ready');
  find('#events').click();
  expect(find('#detail').textContent).toBe('');
});

test('a listed call is shown as text, and a click leads to its first request', async () => {
  const path = '/<b>pay</b>';
  await using world = new World({ seed: 1, interceptsNodeApis: true });
  world.addNode('bank', () => {
    const server = http.createServer((request, response) => {
      response.statusCode = request.url === path ? 503 : 200;
      response.end();
    });
    server.listen(80);
  });
  world.addNode('shop', async () => {
    for (const one of ['/menu', path, path, '/menu']) {
      const [response] = await once(http.get({ host: 'bank', path: one }), 'response');
      response.resume();
    }
  });
  await world.runForAsync(1_000);
  const { find, focus } = openPage(world);
  const [atMs, ...words] = find('#calls pre').textContent.split(' ');
  expect(words.join(' ')).toBe(`shop > bank:80 GET ${path}: sent 2 times, 2 failed`);
  find('#calls button').click();
  expect(focus()).toMatch(new RegExp(`^${atMs} shop .*GET ${path}`));
});
