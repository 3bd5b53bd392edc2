import { setTimeout } from 'node:timers/promises';

const [, , host = 'localhost'] = process.argv;
const url = `http://${host}:8080/charges/order-1`;

for (let attempt = 1; attempt <= 5; attempt += 1) {
  const options = { method: 'POST', signal: AbortSignal.timeout(1000) };
  const response = await fetch(url, options).catch(() => undefined);
  if (response?.ok) process.exit(0);
  await setTimeout(500);
}
process.exit(1);
