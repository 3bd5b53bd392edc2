export type Undici = Pick<
  typeof import('undici'),
  'Agent' | 'getGlobalDispatcher' | 'setGlobalDispatcher'
>;

export function loadUndici(): Undici;
