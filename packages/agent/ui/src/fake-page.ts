// A browser window and an agent for tests of whole pages, on virtual time.
import { Window } from 'happy-dom';
import { h, render } from 'preact';
import { afterEach, beforeEach, vi } from 'vitest';
import { App } from './app';

export interface Call {
  readonly query: URLSearchParams;
  readonly body: string;
  readonly token: string;
  readonly signal: AbortSignal;
}

type Route = (call: Call) => unknown;

export interface FakeAgent {
  /** The answers by method and path, as in `GET kv/a`. Any other request gets 404. */
  routes: Record<string, Route>;
  /** The index of all answers. */
  index: number;
  readonly calls: (Call & { readonly name: string })[];
}

/** Gives each test of a file a new window, and an agent without routes. */
export function useFakeAgent(): FakeAgent {
  const agent: FakeAgent = { routes: {}, index: 7, calls: [] };
  beforeEach(() => {
    Object.assign(agent, { routes: {}, index: 7, calls: [] });
    const window = new Window({ url: 'http://agent/ui/' });
    for (const name of [
      'document',
      'location',
      'history',
      'sessionStorage',
      'innerHeight',
      'Event',
    ] as const) {
      vi.stubGlobal(name, window[name]);
    }
    for (const name of [
      'addEventListener',
      'removeEventListener',
      'getComputedStyle',
      'scrollTo',
      'matchMedia',
    ] as const) {
      vi.stubGlobal(name, window[name].bind(window));
    }
    vi.stubGlobal(
      'confirm',
      vi.fn(() => false),
    );
    vi.stubGlobal('fetch', (url: string, init: RequestInit) => answer(agent, new URL(url), init));
    vi.useFakeTimers();
  });
  afterEach(async () => {
    render(null, document.body);
    await settle();
    vi.useRealTimers();
    vi.unstubAllGlobals();
  });
  return agent;
}

async function answer(agent: FakeAgent, url: URL, init: RequestInit): Promise<Response> {
  const name = `${init.method} ${decodeURIComponent(url.pathname.slice('/v1/'.length))}`;
  const call = {
    query: url.searchParams,
    body: await new Response(init.body).text(),
    token: new Headers(init.headers).get('X-Consul-Token') ?? '',
    signal: init.signal as AbortSignal,
  };
  agent.calls.push({ ...call, name });
  const value = await agent.routes[name]?.(call);
  if (value instanceof Response) return value;
  const headers = { 'X-Consul-Index': String(agent.index) };
  return Response.json(value ?? null, { status: value === undefined ? 404 : 200, headers });
}

/** Lets the page repeat its requests. */
export async function settle(): Promise<void> {
  await vi.advanceTimersByTimeAsync(5000);
}

export async function open(place: string): Promise<void> {
  history.replaceState(null, '', `#/${place}`);
  render(h(App, {}), document.body);
  await settle();
}

/** Follows a link. happy-dom would send the event on real time. */
export async function turnTo(hash: string): Promise<void> {
  const oldURL = location.href;
  history.pushState(null, '', hash);
  document.defaultView?.dispatchEvent(Object.assign(new Event('hashchange'), { oldURL }));
  await settle();
}

export function textsOf(selector: string): string[] {
  return [...document.querySelectorAll(`main ${selector}`)].map(({ textContent }) => textContent);
}

export const pageText = (): string => document.body.textContent;

/** Clicks the last button with this label, which is that of a dialog if one is open. */
export async function press(label: string): Promise<void> {
  const buttons = [...document.querySelectorAll('button')];
  const button = buttons.filter(({ textContent }) => textContent === label).at(-1);
  if (button === undefined) throw new Error(`there is no button "${label}" in: ${pageText()}`);
  button.click();
  await settle();
}

export function fieldOf(label: string): HTMLInputElement {
  const found = [...document.querySelectorAll('label')].find((one) => one.textContent === label);
  const field = found?.control ?? document.querySelector(`[aria-label="${label}"]`);
  if (field === null) throw new Error(`there is no field "${label}" in: ${pageText()}`);
  return field as HTMLInputElement;
}

export async function fill(label: string, text: string): Promise<void> {
  const field = fieldOf(label);
  field.value = text;
  field.dispatchEvent(new Event('input'));
  await settle();
}
