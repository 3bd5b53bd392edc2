import { request } from 'undici';

await request('http://server/', { headersTimeout: 3000 }).catch(({ code }) => console.log(code));
