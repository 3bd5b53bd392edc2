// Open pages, while the user edits them or their data changes.
import { Window } from 'happy-dom';
import { type FunctionComponent, h, render } from 'preact';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Intentions } from './access/intentions';
import { mayLeave } from './data/unsaved';
import { KeyEditor } from './keys/key-editor';

/** The item that the agent serves, as a key and as an intention. */
let item: { ModifyIndex: number; isDenied: boolean };

async function answer(_url: string, { method }: RequestInit): Promise<Response> {
  const { ModifyIndex, isDenied } = item;
  const headers = { 'X-Consul-Index': String(ModifyIndex) };
  if (isDenied) return new Response('Permission denied', { status: 403, headers });
  const key = { Key: 'web', Value: btoa('old') };
  const intention = { SourceName: 'web', DestinationName: 'db', Action: 'deny' };
  const items = method === 'GET' ? [{ ...key, ...intention, ModifyIndex }] : [];
  return Response.json(items, { headers });
}

/** Lets the page repeat its blocking query, on virtual time. */
async function settle(): Promise<void> {
  await vi.advanceTimersByTimeAsync(5000);
}

async function open(Page: FunctionComponent<{ readonly name: string }>): Promise<void> {
  render(h(Page, { name: 'web' }), document.body);
  await settle();
}

async function press(label: string): Promise<void> {
  const buttons = [...document.querySelectorAll('button')];
  buttons.find(({ textContent }) => textContent === label)?.click();
  await settle();
}

beforeEach(() => {
  item = { ModifyIndex: 7, isDenied: false };
  const window = new Window({ url: 'http://agent/ui/' });
  for (const name of ['document', 'location', 'sessionStorage', 'innerHeight', 'Event'] as const) {
    vi.stubGlobal(name, window[name]);
  }
  for (const name of ['addEventListener', 'removeEventListener', 'getComputedStyle'] as const) {
    vi.stubGlobal(name, window[name].bind(window));
  }
  vi.stubGlobal('fetch', answer);
  vi.useFakeTimers();
});

afterEach(async () => {
  render(null, document.body);
  await settle();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test.each([
  ['a key', KeyEditor],
  ['an intention', Intentions],
])('the question before deleting %s closes if somebody writes it', async (_, Page) => {
  await open(Page);
  await press('Delete');
  expect(document.querySelectorAll('dialog').length).toBe(1);
  item.ModifyIndex += 1;
  await settle();
  expect(document.querySelectorAll('dialog').length).toBe(0);
});

test('a value that the token has lost the permission to read is shown with its time', async () => {
  await open(KeyEditor);
  item.isDenied = true;
  await settle();
  expect(document.querySelector('.value')?.textContent).toBe('old');
  expect(document.querySelector('.notice')?.textContent).toContain('This page shows the state at');
});

test('the draft of a new intention is not left without a question', async () => {
  vi.stubGlobal('confirm', () => false);
  await open(Intentions);
  await press('New intention');
  expect(mayLeave()).toBe(true);
  for (const field of document.querySelectorAll<HTMLInputElement>('form .field input')) {
    field.value = 'shop';
    field.dispatchEvent(new Event('input'));
  }
  await settle();
  expect(mayLeave()).toBe(false);
  await press('Cancel');
  expect(mayLeave()).toBe(true);
});
