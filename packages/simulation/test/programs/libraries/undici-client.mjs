import { request } from 'undici';
import { repeat } from './work.mjs';

const headers = { 'content-type': 'text/plain' };
await repeat(async (body) => {
  const response = await request('http://server/', { method: 'POST', headers, body });
  return response.body.json();
});
