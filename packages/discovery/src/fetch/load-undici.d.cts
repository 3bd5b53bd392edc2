export function loadUndici(): typeof import('undici');
